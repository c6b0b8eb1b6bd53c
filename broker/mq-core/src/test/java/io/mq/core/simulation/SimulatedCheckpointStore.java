package io.mq.core.simulation;

import io.mq.core.checkpoint.CheckpointStore;
import io.mq.core.checkpoint.InMemoryCheckpointStore;
import io.mq.core.checkpoint.StateImageCodec;
import io.mq.core.file.Disk;
import io.mq.core.file.DiskFile;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.StateImage;
import io.mq.core.task.Action;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;

/**
 * Replaces Derby by one file on the simulated disk. A save is atomic, a power cut can come before or after it, and it
 * needs free space whenever the file must grow.
 */
final class SimulatedCheckpointStore implements CheckpointStore {

    private static final int PAGE_BYTES = 2048;

    private final SimulatedDisk medium;
    private final Disk disk;
    private final Path directory;
    private final Action beforeSave;
    /** The rows after the last save, so that the next one need not decode the file. Null after any other write. */
    private InMemoryCheckpointStore saved;

    SimulatedCheckpointStore(SimulatedDisk medium, Disk disk, Path directory, Action beforeSave) {
        this.medium = medium;
        this.disk = disk;
        this.directory = directory;
        this.beforeSave = beforeSave;
    }

    private Path file() {
        return directory.resolve("image");
    }

    @Override
    public boolean exists() {
        return medium.exists(file()) && !BitSet.valueOf(medium.content(file())).isEmpty();
    }

    @Override
    public StateImage load() throws IOException {
        return exists()
                ? StateImageCodec.decode(new DataInputStream(new ByteArrayInputStream(medium.content(file()))))
                : StateImage.EMPTY;
    }

    @Override
    public void save(StateDelta delta) throws IOException {
        beforeSave.run();
        InMemoryCheckpointStore merged = saved != null ? saved : new InMemoryCheckpointStore(load());
        merged.save(delta);
        replace(merged.load());
        saved = merged;
    }

    @Override
    public void replace(StateImage image) throws IOException {
        saved = null;
        ByteArrayOutputStream encoded = new ByteArrayOutputStream();
        StateImageCodec.encode(image, new DataOutputStream(encoded));
        disk.createDirectories(directory);
        try (DiskFile file = disk.exists(file()) ? disk.open(file()) : disk.create(file())) {
            while (file.size() < encoded.size()) {
                file.writeFully(ByteBuffer.allocate(PAGE_BYTES), file.size());
            }
            disk.forceDirectory(directory);
            medium.setContent(file(), Arrays.copyOf(encoded.toByteArray(), (int) file.size()));
            file.force();
        }
    }

    @Override
    public void close() {}
}
