package io.mq.core.objectstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.file.Disk;
import io.mq.core.file.ForwardingDisk;
import io.mq.core.file.NioDisk;
import io.mq.core.file.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryObjectStoreTest extends ObjectStoreContract {

    @TempDir
    Path directory;

    private Path root;

    @BeforeEach
    void openNewStore() {
        root = directory.resolve("my store");
        store = open(new NioDisk(), true);
    }

    private ObjectStore open(Disk disk, boolean mayCreate) {
        return config(Map.of(
                        "mq.store.url",
                        root.toString(),
                        "mq.data-dir",
                        directory.resolve("data").toString()))
                .open(disk, () -> mayCreate)
                .orElseThrow();
    }

    private SimulatedDisk cutPower(SimulatedDisk disk) {
        SimulatedDisk after = disk.afterPowerCut(SimulatedDisk.Survival.NOTHING, new Random(1));
        store = open(after, false);
        return after;
    }

    @Test
    void uploadCopyAndDeletionSurviveAPowerCut() throws IOException {
        SimulatedDisk disk = new SimulatedDisk();
        store = open(disk, true);
        put("a/1", 100);
        disk = cutPower(disk);
        store.copy("a/1", "b/2");
        disk = cutPower(disk);
        store.delete("a/1");
        cutPower(disk);

        assertThat(list("")).containsExactly("b/2=100");
        assertThat(get("b/2")).isEqualTo(content(100));
    }

    @Test
    void contentIsFsyncedBeforeTheRenameAndAllParentsAfterIt() throws IOException {
        SimulatedDisk disk = new SimulatedDisk();
        store = open(disk, true);
        List<String> steps = new ArrayList<>();
        disk.setHook((operation, path) -> steps.add(
                operation == SimulatedDisk.Operation.FORCE_DIRECTORY ? "/" + root.relativize(path) : operation.name()));

        put("a/b/c", 1);

        assertThat(steps).endsWith("FORCE", "RENAME", "/a/b", "/a", "/");
    }

    @Test
    void fullStoreIsAStoreFailureAndLeavesNoFile() {
        SimulatedDisk disk = new SimulatedDisk();
        disk.setCapacity(10_000);
        store = open(disk, true);

        assertThatThrownBy(() -> put("a", 20_000))
                .isInstanceOf(ObjectStoreException.class)
                .hasMessageContainingAll("is full", "mq snapshot prune", "enlarge the store")
                .hasMessageNotContaining("DiskFullException");

        assertThat(disk.files()).containsExactly(root.resolve(StoreRoot.MARKER));
    }

    @Test
    void killedUploadsAndEmptyDirectoriesAreRemoved() throws IOException {
        put("a/b/c", 1);
        Path killed = Files.createFile(root.resolve(".uploads/killed"));
        Files.setLastModifiedTime(killed, FileTime.fromMillis(0));
        Path running = Files.createFile(root.resolve(".uploads/running"));

        put("d", 1);
        store.delete("a/b/c");

        assertThat(killed).doesNotExist();
        assertThat(running).exists();
        assertThat(root.resolve("a")).doesNotExist();
        assertThat(list("")).containsExactly("d=1");
    }

    @Test
    void uploadSucceedsWhenAnotherNodeRemovesItsDirectory() throws IOException {
        put("a/b/old", 1);
        ObjectStore other = store;
        AtomicBoolean isFirst = new AtomicBoolean(true);
        store = open(
                new ForwardingDisk(new NioDisk()) {
                    @Override
                    public void rename(Path source, Path target) throws IOException {
                        if (isFirst.getAndSet(false)) {
                            other.delete("a/b/old");
                        }
                        super.rename(source, target);
                    }
                },
                false);

        put("a/b/new", 2);

        assertThat(list("")).containsExactly("a/b/new=2");
    }

    @Test
    void copyIsAHardLink() throws IOException {
        put("a/1", 1);
        store.copy("a/1", "b/1");

        assertThat(Files.isSameFile(root.resolve("a/1"), root.resolve("b/1"))).isTrue();
    }

    @Test
    void vanishedOrUnmountedRootIsUnreachableUntilItReturns() throws IOException {
        put("a/1", 1);
        Path away = Files.move(root, directory.resolve("away"));
        assertUnreachable();
        Files.createDirectory(root);
        assertUnreachable();
        store = open(new NioDisk(), false);
        assertUnreachable();

        Files.delete(root);
        Files.move(away, root);
        assertThat(list("")).containsExactly("a/1=1");
    }

    private void assertUnreachable() {
        List<ThrowingCallable> calls = List.of(
                () -> put("b", 1),
                () -> get("a/1"),
                () -> list(""),
                () -> store.copy("a/1", "b"),
                () -> store.delete("a/1"));
        for (ThrowingCallable call : calls) {
            assertThatThrownBy(call)
                    .isExactlyInstanceOf(ObjectStoreException.class)
                    .hasMessageContaining("unreachable");
        }
    }

    @Test
    void copyOfAStoreNeedsNoMarker() throws IOException {
        put(new History(1).key("a"), 1);
        Files.delete(root.resolve(StoreRoot.MARKER));
        store = open(new NioDisk(), false);

        assertThat(list("")).hasSize(1);
    }

    @Test
    void symbolicLinkIntoTheDataDirectoryIsRefused() throws IOException {
        Files.createSymbolicLink(root, Files.createDirectories(directory.resolve("data/store")));

        assertThatThrownBy(() -> put("a", 1)).hasMessageContaining("inside the data directory");
    }
}
