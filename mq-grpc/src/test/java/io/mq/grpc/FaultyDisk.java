package io.mq.grpc;

import io.mq.core.file.Disk;
import io.mq.core.file.DiskFile;
import io.mq.core.file.ForwardingDisk;
import java.io.IOException;
import java.nio.file.Path;

/** Wraps the real disk, and can make the journal's fsync calls hang or fail. */
final class FaultyDisk extends ForwardingDisk {

    private enum Fault {
        NONE,
        HANG,
        FAIL
    }

    /** Guarded by {@code this}. */
    private Fault fault = Fault.NONE;

    /** Guarded by {@code this}. */
    private int hanging;

    FaultyDisk(Disk disk) {
        super(disk);
    }

    /** Makes subsequent journal fsync calls hang. */
    synchronized void holdFsyncs() {
        fault = Fault.HANG;
    }

    /** Clears the fault and resumes any hanging fsync calls. */
    synchronized void releaseFsyncs() {
        fault = Fault.NONE;
        notifyAll();
    }

    /** Makes subsequent journal fsync calls fail. */
    synchronized void failFsyncs() {
        fault = Fault.FAIL;
        notifyAll();
    }

    /** Returns whether a thread is blocked in a hanging fsync call. */
    synchronized boolean isHanging() {
        return hanging > 0;
    }

    private synchronized void beforeFsync(Path path) throws IOException {
        if (!path.getParent().endsWith("journal")) {
            return;
        }
        hanging++;
        while (fault == Fault.HANG) {
            try {
                wait();
            } catch (InterruptedException e) {
                throw new AssertionError("threads of the journal must never be interrupted", e);
            }
        }
        hanging--;
        if (fault == Fault.FAIL) {
            throw new IOException("the disk is broken");
        }
    }

    @Override
    protected DiskFile opened(Path path, DiskFile file) {
        return new ForwardingFile(file) {
            @Override
            public void force() throws IOException {
                beforeFsync(path);
                super.force();
            }
        };
    }
}
