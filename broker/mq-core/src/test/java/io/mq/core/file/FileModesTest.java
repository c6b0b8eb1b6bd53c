package io.mq.core.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    /** JUnit's directory may lie below a closed one, where nothing needs closing. */
    private void assumeReachableByOthers() throws IOException {
        for (Path above = root.toRealPath(); above != null; above = above.getParent()) {
            assumeThat(Files.getPosixFilePermissions(above)).contains(PosixFilePermission.OTHERS_EXECUTE);
        }
    }

    @BeforeEach
    void openToAll() throws IOException {
        chmod(root, "755");
    }

    @Test
    void newEntriesOfOpenDirectoryAreCreatedClosed() throws IOException {
        assumeReachableByOthers();

        disk.createDirectories(root.resolve("shards/0"));
        disk.replace(root.resolve("plan"), new byte[1]);

        assertThat(mode(root.resolve("shards"))).isEqualTo("700");
        assertThat(mode(root.resolve("plan"))).isEqualTo("600");
    }

    @ParameterizedTest
    @ValueSource(strings = {"700", "2750"})
    void entriesBelowClosedDirectoryHaveTheUsualModeSoThatItsGroupCanReadThem(String top) throws IOException {
        Path existing = chmod(Files.createDirectory(root.resolve("journal")), "755");
        chmod(root, top);

        disk.replace(existing.resolve("file"), new byte[1]);
        disk.createDirectories(existing.resolve("directory"));

        assertThat(mode(existing.resolve("file"))).isEqualTo(mode(Files.createFile(existing.resolve("usual-file"))));
        assertThat(mode(existing.resolve("directory")))
                .isEqualTo(mode(Files.createDirectory(existing.resolve("usual-directory"))));
    }

    @Test
    void entryOfOpenDirectoryIsCreatedClosedThroughLinkFromClosedOne() throws IOException {
        assumeReachableByOthers();
        Path open = chmod(Files.createDirectory(root.resolve("open")), "755");
        Path closed = chmod(Files.createDirectory(root.resolve("closed")), "700");

        disk.replace(Files.createSymbolicLink(closed.resolve("link"), open).resolve("file"), new byte[1]);

        assertThat(mode(open.resolve("file"))).isEqualTo("600");
    }

    @Test
    void directoryThatItsOwnerProvidesToAnotherUserStaysOpenToThatUser() throws IOException {
        assumeThat(Files.getAttribute(root, "unix:uid"))
                .as("only root can chown")
                .isEqualTo(0);
        Path own = chmod(Files.createDirectory(root.resolve("manifests")), "755");
        Files.setAttribute(own, "unix:uid", 2001);
        Files.setAttribute(chmod(root, "775"), "unix:uid", 2002);

        assertThat(disk.closeToOthers(root, name -> true)).isTrue();

        assertThat(mode(root)).isEqualTo("775");
        assertThat(mode(own)).isEqualTo("700");
    }

    @Test
    void parentsOfPrivateDirectoryHaveTheUsualMode() throws IOException {
        assumeReachableByOthers();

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

    @ParameterizedTest
    @ValueSource(strings = {"2775", "2770"})
    void newTopDirectoryIsNotSharedByAnInheritedSetgidBit(String parent) throws IOException {
        chmod(root, parent);

        disk.createPrivateDirectory(root.resolve("data"));

        assertThat(mode(root.resolve("data"))).endsWith("700");
    }

    @Test
    void directoryWithForeignEntriesStaysOpenAndOnlyOwnEntriesAreClosed() throws IOException {
        Path foreign = chmod(Files.createDirectory(root.resolve("foreign")), "755");
        Path own = chmod(Files.createDirectory(root.resolve("own")), "755");
        Path file = chmod(Files.writeString(root.resolve("own-file"), "data"), "644");
        Files.createSymbolicLink(root.resolve("own-link"), foreign);

        assertThat(disk.closeToOthers(root, name -> name.startsWith("own"))).isTrue();

        assertThat(mode(root)).isEqualTo("755");
        assertThat(mode(foreign)).isEqualTo("755");
        assertThat(mode(own)).isEqualTo("700");
        assertThat(mode(file)).isEqualTo("600");
    }
}
