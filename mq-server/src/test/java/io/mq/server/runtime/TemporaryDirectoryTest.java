package io.mq.server.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TemporaryDirectoryTest {

    private final Properties system = new Properties();

    @TempDir
    private Path work;

    /** Even root cannot create files below this path. */
    private Path unwritable;

    @BeforeEach
    void configure() throws IOException {
        unwritable = Files.createFile(work.resolve("file"));
        system.setProperty("java.io.tmpdir", unwritable.toString());
        system.setProperty("user.dir", unwritable.toString());
    }

    private Path parentChosenFor(Path data) throws Exception {
        assertThat(TemporaryDirectory.isUsable(system)).isFalse();
        TemporaryDirectory replacement = TemporaryDirectory.replace(system, data);
        try (replacement) {
            assertThat(TemporaryDirectory.isUsable(system)).isTrue();
            Path chosen = Path.of(system.getProperty("java.io.tmpdir"));
            assertThat(system).containsEntry("ZstdTempFolder", chosen.toString());
            Files.createFile(chosen.resolve("library.jar"));
            return chosen.getParent();
        }
    }

    @Test
    void dataDirectoryIsUsedAndLeftAsItWas() throws Exception {
        Path data = Files.createDirectory(work.resolve("data"));

        assertThat(parentChosenFor(data)).isEqualTo(data.resolve("runtime"));
        assertThat(data).isEmptyDirectory();
    }

    @Test
    void missingDataDirectoryIsNotCreated() throws Exception {
        Path volume = Files.createDirectory(work.resolve("volume"));

        assertThat(parentChosenFor(volume.resolve("new/data"))).isEqualTo(volume);
        assertThat(volume).isEmptyDirectory();
    }

    @Test
    void workingDirectoryServesForReadOnlyData() throws Exception {
        system.setProperty("user.dir", work.toString());

        assertThat(parentChosenFor(unwritable)).isEqualTo(work);
    }

    @Test
    void withoutAnyWritableDirectoryTheErrorNamesTheNextStep() {
        assertThatThrownBy(() -> TemporaryDirectory.replace(system, unwritable))
                .isInstanceOf(StartupFailedException.class)
                .hasMessageContaining("run it in a writable directory");
    }
}
