package io.mq.core.file;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;

/** A disk that blocks the fsyncs of selected files at a gate, so that a test can observe the state during an fsync. */
public final class GatedDisk extends ForwardingDisk {

    private final Predicate<Path> isGated;
    private final Semaphore arrivals = new Semaphore(0);

    /** Guarded by {@code this}. */
    private boolean isOpen = true;

    /** Guarded by {@code this}. The number of fsyncs that may pass the closed gate. */
    private int passes;

    public GatedDisk(Disk disk, Predicate<Path> isGated) {
        super(disk);
        this.isGated = isGated;
    }

    /** Blocks all later fsyncs. */
    public synchronized void shut() {
        isOpen = false;
        passes = 0;
        arrivals.drainPermits();
    }

    /** Unblocks all waiting and later fsyncs. */
    public synchronized void open() {
        isOpen = true;
        notifyAll();
    }

    /** Unblocks one waiting fsync, or the next one to arrive. */
    public synchronized void letOnePass() {
        passes++;
        notifyAll();
    }

    /** Waits until one more fsync has reached the closed gate. */
    public void awaitArrival() {
        arrivals.acquireUninterruptibly();
    }

    private synchronized void pass() {
        if (isOpen) {
            return;
        }
        arrivals.release();
        boolean wasInterrupted = false;
        while (!isOpen && passes == 0) {
            try {
                wait();
            } catch (InterruptedException e) {
                wasInterrupted = true;
            }
        }
        passes--;
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    protected DiskFile opened(Path path, DiskFile file) {
        if (!isGated.test(path)) {
            return file;
        }
        return new ForwardingFile(file) {
            @Override
            public void force() throws IOException {
                pass();
                super.force();
            }
        };
    }
}
