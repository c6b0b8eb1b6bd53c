package io.mq.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A missing directory stands in for a noexec mount, which only root can create. */
class NativeLibrariesTest {

    private final Properties system = new Properties();

    @TempDir
    private Path directory;

    private boolean choose(String temporary, String fallback) {
        system.setProperty("java.io.tmpdir", directory.resolve(temporary).toString());
        return NativeLibraries.tryChooseDirectory(system, directory.resolve(fallback));
    }

    @Test
    void usableTemporaryDirectoryChangesNothing() {
        assertThat(choose(".", "native")).isTrue();

        assertThat(system).containsOnlyKeys("java.io.tmpdir");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void librariesUseFallbackUnlessOperatorChoseTheirDirectory() {
        system.setProperty("ZstdTempFolder", "/opt/zstd");

        assertThat(choose("missing", "native")).isTrue();

        assertThat(system)
                .containsEntry(
                        "org.apache.ratis.thirdparty.io.netty.native.workdir",
                        directory.resolve("native").toString())
                .containsEntry("ZstdTempFolder", "/opt/zstd");
    }

    @Test
    void failsIfNeitherDirectoryIsUsable() {
        assertThat(choose("missing", "missing/native")).isFalse();

        assertThat(system).containsOnlyKeys("java.io.tmpdir");
    }
}
