package io.mq.server.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RuntimeDirectoryTest {

    @TempDir
    private Path directory;

    private static void openAndClose(Path data) throws Exception {
        Path stored = Files.writeString(data.resolve("stored"), "of worth");
        try (RuntimeDirectory runtime = RuntimeDirectory.open(data)) {
            assertThat(runtime.unpacked()).isDirectory();
        }
        assertThat(stored).hasContent("of worth");
        assertThat(data.resolve("runtime/unpacked")).isDirectory();
    }

    @Test
    void closeKeepsDataWhenRuntimeDirectoryIsASymlink() throws Exception {
        Path data = Files.createDirectory(directory.resolve("data"));
        Files.createSymbolicLink(data.resolve("runtime"), Files.createDirectory(directory.resolve("elsewhere")));
        openAndClose(data);
    }

    @Test
    void closeKeepsDataWhenPathIsNotAscii() throws Exception {
        openAndClose(Files.createDirectory(directory.resolve("größe")));
    }

    @Test
    void reservedSpaceIsBoundedAndReleasedByTheNextStart() throws Exception {
        Path reserve = directory.resolve("runtime/reserve");
        try (RuntimeDirectory runtime = RuntimeDirectory.open(directory)) {
            runtime.reserveForNextStart(1 << 20);
            assertThat(reserve).hasSize(1 << 20);
            runtime.reserveForNextStart(Long.MAX_VALUE);
            assertThat(reserve).hasSize(16 << 20);

            assertThat(runtime.domain()).isEmptyDirectory();
            assertThat(reserve).doesNotExist();
        }
    }
}
