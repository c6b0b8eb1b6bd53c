package io.mq.core.checkpoint;

import io.mq.core.state.table.LogFiles.ChangedLog;
import io.mq.core.state.table.StateDelta;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;

/** Fsyncs the logs that have changed since the last checkpoint. */
final class SegmentFsync {

    private SegmentFsync() {}

    /**
     * Returns when all logs are durable. Reports every failure as an {@link IOException}, so that the caller fails
     * the journal. No later checkpoint would fsync these logs again.
     */
    static void force(StateDelta delta, Executor fsyncs) throws IOException {
        try {
            List<Future<?>> started = new ArrayList<>();
            for (ChangedLog changed : delta.files().changed().values()) {
                started.add(start(changed, fsyncs));
            }
            for (Future<?> fsync : started) {
                fsync.get();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while fsyncing the segments", e);
        } catch (ExecutionException | OutOfMemoryError e) {
            throw e.getCause() instanceof IOException cause
                    ? cause
                    : new IOException("could not fsync the segments", e);
        }
    }

    /** Fsyncs a log on the executor, or on this thread if the executor is stopped or cannot create a thread. */
    private static Future<?> start(ChangedLog changed, Executor executor) {
        FutureTask<Void> fsync = new FutureTask<>(() -> {
            changed.log().force();
            return null;
        });
        try {
            executor.execute(fsync);
        } catch (RejectedExecutionException | OutOfMemoryError e) {
            // The pool may have queued the task before it failed, but a FutureTask runs only once.
            fsync.run();
        }
        return fsync;
    }
}
