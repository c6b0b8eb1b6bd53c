package io.mq.cli.shell;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;

/** Chooses where native libraries are unpacked, because hardened systems mount the temporary directory noexec. */
public final class NativeLibraries {

    /** LZ4 has no such property, and falls back to its Java implementation. */
    private static final List<String> DIRECTORY_PROPERTIES = List.of(
            "io.netty.native.workdir",
            "org.apache.ratis.thirdparty.io.netty.native.workdir",
            "ZstdTempFolder",
            "org.xerial.snappy.tempdir");

    private NativeLibraries() {}

    /**
     * Points the libraries at {@code fallback} if they cannot run from the temporary directory. Returns false if
     * neither works.
     */
    public static boolean tryChooseDirectory(Properties system, Path fallback) {
        if (allowsExecution(Path.of(system.getProperty("java.io.tmpdir")))) {
            return true;
        }
        if (!(Files.isDirectory(fallback) || fallback.toFile().mkdir()) || !allowsExecution(fallback)) {
            return false;
        }
        DIRECTORY_PROPERTIES.forEach(
                key -> system.putIfAbsent(key, fallback.toAbsolutePath().toString()));
        return true;
    }

    private static boolean allowsExecution(Path directory) {
        try {
            Path probe = Files.createTempFile(directory, "mq-", ".probe");
            boolean isExecutable = probe.toFile().setExecutable(true) && Files.isExecutable(probe);
            Files.delete(probe);
            return isExecutable;
        } catch (IOException e) {
            return false;
        }
    }
}
