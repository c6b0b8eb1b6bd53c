package io.mq.core.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileModesTest {

    private final NioDisk disk = new NioDisk();

    @TempDir
    private Path root;

    private static Path chmod(Path path, String octal) throws IOException {
        return Files.setAttribute(path, "unix:mode", Integer.parseInt(octal, 8));
    }

    private static String mode(Path path) throws IOException {
        return Integer.toOctalString((int) Files.getAttribute(path, "unix:mode") & 0xfff);
    }

    @BeforeEach
    void openToAll() throws IOException {
        chmod(root, "755");
    }

    @Test
    void newEntriesOfOpenDirectoryAreCreatedClosed() throws IOException {
        disk.createDirectories(root.resolve("shards/0"));
        disk.replace(root.resolve("plan"), new byte[1]);

        assertThat(mode(root.resolve("shards"))).isEqualTo("700");
        assertThat(mode(root.resolve("plan"))).isEqualTo("600");
    }

    @Test
    void parentsOfPrivateDirectoryHaveTheUsualMode() throws IOException {
        disk.createPrivateDirectory(root.resolve("data/mq"));

        assertThat(mode(root.resolve("data"))).isEqualTo(mode(Files.createDirectory(root.resolve("usual"))));
        assertThat(mode(root.resolve("data/mq"))).isEqualTo("700");
    }

    @Test
    void existingDirectoryIsClosedToGroupAndOthers() throws IOException {
        assertThat(disk.closeToOthers(root, name -> true)).isTrue();

        assertThat(mode(root)).isEqualTo("700");
    }

    @Test
    void groupKeepsDirectoryThatIsSharedWithSetgid() throws IOException {
        chmod(root, "2755");

        assertThat(disk.closeToOthers(root, name -> true)).isTrue();

        assertThat(mode(root)).isEqualTo("2750");
    }

    @Test
    void directoryWithForeignEntriesStaysOpenAndOnlyOwnEntriesAreClosed() throws IOException {
        Path foreign = chmod(Files.createDirectory(root.resolve("foreign")), "755");
        Path own = chmod(Files.createDirectory(root.resolve("own")), "755");
        Path file = chmod(Files.createFile(root.resolve("own-file")), "644");
        Files.createSymbolicLink(root.resolve("own-link"), foreign);

        assertThat(disk.closeToOthers(root, name -> name.startsWith("own"))).isTrue();

        assertThat(mode(root)).isEqualTo("755");
        assertThat(mode(foreign)).isEqualTo("755");
        assertThat(mode(own)).isEqualTo("700");
        assertThat(mode(file)).isEqualTo("600");
    }
}
