package io.mq.core.config;

import java.nio.file.Path;
import java.util.Optional;

/** Settings for encryption at rest ({@code mq.encryption.*}). */
public final class EncryptionSettings {

    static final SettingGroup GROUP = new SettingGroup("Encryption");

    public static final Setting<Optional<Path>> MASTER_KEY_FILE = GROUP.file(
            "mq.encryption.master-key-file",
            "readable file with 32 random bytes on a line, in hex or base64; empty to store messages as they are",
            "The master key, under which everything is encrypted that is stored from then on. Without it the data cannot be"
                    + " read, ever. Further lines are former keys, or 'spare KEY' for shredding a topic.");

    /** The key is not validated here, because configuration error messages include the value. */
    public static final Setting<String> MASTER_KEY = GROUP.add(
            "mq.encryption.master-key",
            "key",
            "",
            "as in mq.encryption.master-key-file, with commas between several; not together with it",
            "The master key itself, to be given as an environment variable: command lines can be seen by others.",
            text -> text);

    public static final Setting<Long> BYTES_PER_SECOND = GROUP.bytes(
            "mq.encryption.bytes-per-second",
            "32MiB",
            0,
            SettingGroup.GIB,
            "How fast messages are encrypted in the background that were stored before there was a master key, a segment at"
                    + " least; 0 leaves them as they are.");

    private EncryptionSettings() {}
}
