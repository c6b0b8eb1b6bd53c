package io.mq.cluster.ratis;

import io.mq.core.file.Disk;
import io.mq.core.file.DiskFile;
import io.mq.core.file.DiskFullException;
import io.mq.core.file.ForwardingDisk;
import io.mq.core.file.NioDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.apache.ratis.statemachine.StateMachine;

/** Intercepts each fsync of a Raft log, to block it or make it fail. */
final class FsyncGate implements StateMachine.DataApi {

    private final Semaphore arrivals = new Semaphore(0);

    /** Guarded by {@code this}. */
    private boolean isOpen = true;

    /** The number of upcoming fsyncs that fail. Guarded by {@code this}. */
    private int failures;

    /** Guarded by {@code this}. */
    private int waiting;

    /** Guarded by {@code this}. */
    private String error = "Input/output error";

    /** Whether {@link #metadataDisk} is full. */
    volatile boolean refusesMetadata;

    /** Returns a disk for the log's {@link MetadataFiles}. */
    Disk metadataDisk() {
        return new ForwardingDisk(new NioDisk()) {
            @Override
            protected DiskFile opened(Path path, DiskFile file) {
                return new ForwardingFile(file) {
                    @Override
                    public int write(ByteBuffer source, long position) throws IOException {
                        if (refusesMetadata) {
                            throw new DiskFullException(path, new IOException("No space left on device"));
                        }
                        return super.write(source, position);
                    }
                };
            }
        };
    }

    /** Blocks all later fsyncs. */
    synchronized void shut() {
        isOpen = false;
        arrivals.drainPermits();
    }

    /** Releases the blocked fsyncs, and lets later ones pass. */
    synchronized void open() {
        isOpen = true;
        notifyAll();
    }

    /** Makes all later fsyncs fail. */
    synchronized void failAll() {
        failures = Integer.MAX_VALUE;
    }

    /** Makes only the next fsync fail. */
    synchronized void failNext() {
        failures = 1;
    }

    /** Makes the write before the next fsync fail, as on a full disk. */
    synchronized void refuseNextWrite() {
        error = "No space left on device";
        failNext();
    }

    synchronized boolean hasFailed() {
        return failures == 0;
    }

    /** Waits until another fsync reaches the closed gate. */
    void awaitArrival() {
        arrivals.acquireUninterruptibly();
    }

    /** Returns whether an fsync is blocked at the gate, which implies that no fsync is running. */
    synchronized boolean isHolding() {
        return waiting > 0;
    }

    /** {@inheritDoc} Runs on the thread that performs the fsync. */
    @Override
    public synchronized CompletableFuture<Void> flush(long index) {
        if (!isOpen) {
            arrivals.release();
        }
        waiting++;
        try {
            while (!isOpen) {
                wait();
            }
        } catch (InterruptedException e) {
            return CompletableFuture.failedFuture(e);
        } finally {
            waiting--;
        }
        if (failures > 0) {
            failures--;
            return CompletableFuture.failedFuture(new IOException(error));
        }
        return CompletableFuture.completedFuture(null);
    }
}
