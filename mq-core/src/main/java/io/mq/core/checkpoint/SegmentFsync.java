package io.mq.core.checkpoint;

import io.mq.core.state.LogFiles.ChangedLog;
import io.mq.core.state.StateDelta;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;

/** Fsyncs the logs that have changed since the last checkpoint. */
final class SegmentFsync {

    private SegmentFsync() {}

    /**
     * Returns when all fsyncs have ended. Reports every failure as an {@link IOException}, so that the caller fails
     * the journal. No later checkpoint would fsync these logs again.
     */
    static void force(StateDelta delta, Executor fsyncs) throws IOException {
        try {
            CompletableFuture.allOf(delta.files().changed().values().stream()
                            .map(changed ->
                                    CompletableFuture.runAsync(() -> force(changed), task -> start(task, fsyncs)))
                            .toArray(CompletableFuture[]::new))
                    .join();
        } catch (RuntimeException | Error e) {
            throw e.getCause() instanceof IOException cause
                    ? cause
                    : new IOException("could not fsync the segments", e);
        }
    }

    /** Runs a task on the executor, or on this thread if the executor is stopped or cannot create a thread. */
    private static void start(Runnable task, Executor executor) {
        // A pool can throw after it has queued the task, which must still run only once.
        Runnable once = new FutureTask<>(task, null);
        try {
            executor.execute(once);
        } catch (RejectedExecutionException | OutOfMemoryError e) {
            once.run();
        }
    }

    private static void force(ChangedLog changed) {
        try {
            changed.log().force();
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }
}
