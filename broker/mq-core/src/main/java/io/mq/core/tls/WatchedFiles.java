package io.mq.core.tls;

import io.mq.core.error.StartupException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Parses a set of files again whenever their contents change. */
final class WatchedFiles<T> implements Supplier<Optional<T>> {

    private final List<SettingFile> files;
    private final Supplier<T> reader;

    private byte[] digest = {};

    /** @param reader parses the files, and throws a {@link StartupException} if one is invalid */
    WatchedFiles(List<SettingFile> files, Supplier<T> reader) {
        this.files = files;
        this.reader = reader;
    }

    /**
     * Returns the parsed files, or empty if they have not changed since the last call. Files that failed to parse are
     * not parsed again until they change.
     */
    @Override
    public Optional<T> get() {
        byte[] latest = digest();
        if (Arrays.equals(latest, digest)) {
            return Optional.empty();
        }
        digest = latest;
        return Optional.of(reader.get());
    }

    /**
     * Hashes the files' contents in order to detect changes. Modification times would be unreliable, because some tools
     * preserve them, and two changes can have the same timestamp.
     */
    private byte[] digest() {
        try {
            MessageDigest all = MessageDigest.getInstance("SHA-256");
            for (SettingFile file : files) {
                all.update(all.digest(file.bytes()));
            }
            return all.digest();
        } catch (StartupException e) {
            // Return a dummy digest, so that an unreadable file counts as a change. get() then tries to parse the file,
            // which reports the error.
            return new byte[] {0};
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
