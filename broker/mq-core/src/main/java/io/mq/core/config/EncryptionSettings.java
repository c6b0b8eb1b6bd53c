package io.mq.core.config;

import java.nio.file.Path;
import java.util.Optional;

/** Settings for encryption at rest ({@code mq.encryption.*}). */
public final class EncryptionSettings {

    static final SettingGroup GROUP = new SettingGroup("Encryption");

    public static final Setting<Optional<Path>> MASTER_KEY_FILE = GROUP.file(
            "mq.encryption.master-key-file",
            "readable file with 32 random bytes on a line, in hex or base64; empty to store messages unencrypted",
            "The master key for encryption at rest. Once it is set, all new data is encrypted, and cannot be recovered without the key. Additional lines hold previous keys, or 'spare KEY' for shredding a topic.");

    /**
     * The master key is not validated here, because a configuration error quotes the value and would reveal the key.
     */
    public static final Setting<String> MASTER_KEY = GROUP.add(
            "mq.encryption.master-key",
            "key",
            "",
            "keys as in mq.encryption.master-key-file, separated by commas; cannot be combined with that setting",
            "The master key itself. Pass it as an environment variable, because other users can see command lines.",
            text -> text);

    public static final Setting<Long> BYTES_PER_SECOND = GROUP.bytes(
            "mq.encryption.bytes-per-second",
            "32MiB",
            0,
            SettingGroup.GIB,
            "The rate of background encryption for messages that were stored before a master key was set. At least one segment is encrypted at a time. 0 leaves these messages unencrypted, except for those that must be uploaded to tiered storage.");

    private EncryptionSettings() {}
}
