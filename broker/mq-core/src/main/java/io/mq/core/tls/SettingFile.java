package io.mq.core.tls;

import io.mq.core.config.ConfigText;
import io.mq.core.config.Configuration;
import io.mq.core.config.Setting;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A certificate, key or password file that a setting names. {@link #toString} returns the setting and the path, never
 * the contents.
 */
record SettingFile(Setting<Optional<Path>> setting, Path path) {

    /**
     * The maximum file size. It fits a large CA bundle, but stops the node from reading a device or a log file that was
     * configured by mistake.
     */
    private static final int BYTES_MAX = 4 << 20;

    static Optional<SettingFile> of(Configuration configuration, Setting<Optional<Path>> setting) {
        return configuration.get(setting).map(path -> new SettingFile(setting, path));
    }

    /** @throws StartupException if the file is unreadable or too large */
    byte[] bytes() {
        try (InputStream in = Files.newInputStream(path)) {
            byte[] bytes = in.readNBytes(BYTES_MAX + 1);
            if (bytes.length > BYTES_MAX) {
                throw bad("is larger than %d MiB".formatted(BYTES_MAX >> 20), "specify a certificate or key file");
            }
            return bytes;
        } catch (IOException e) {
            throw bad(
                    "cannot be read (%s)".formatted(e.getClass().getSimpleName()),
                    "specify an existing file that the node's operating system user can read",
                    e);
        }
    }

    /** Reads the file as a password, removing the trailing line breaks that editors and {@code echo} add. */
    char[] password() {
        try {
            return ConfigText.decode(bytes()).replaceFirst("[\\r\\n]+\\z", "").toCharArray();
        } catch (CharConversionException e) {
            throw bad("is not UTF-8 text", "convert it, for example with iconv", e);
        }
    }

    StartupException bad(String complaint, String remedy) {
        return bad(complaint, remedy, null);
    }

    /** @param remedy tells the operator how to fix the problem */
    StartupException bad(String complaint, String remedy, Exception cause) {
        return new StartupException(
                StartupFailure.BAD_CONFIGURATION, "%s %s; %s".formatted(this, complaint, remedy), cause);
    }

    @Override
    public String toString() {
        return setting.key() + "=" + path;
    }
}
