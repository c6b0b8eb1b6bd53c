package io.mq.cluster.ratis;

import io.mq.cluster.ratis.ReplicaGroup.Replica;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.ratis.server.metrics.SegmentedRaftLogMetrics;
import org.apache.ratis.util.UncheckedAutoCloseable;

/**
 * Delays the thread that writes and truncates one replica's log, as a slow disk would. That thread starts a timer before
 * each task, so this class replaces its metrics.
 */
final class LateAppends {

    private LateAppends() {}

    /** Holds back the replica's log writes until {@code release} completes. The replica still accepts appends. */
    static void holdUntil(Replica replica, CompletableFuture<Void> release) throws IOException {
        try {
            Object log = replica.division().getRaftLog();
            Object worker = field(log, "fileLogWorker").get(log);
            Field metrics = field(worker, "raftLogMetrics");
            SegmentedRaftLogMetrics former = (SegmentedRaftLogMetrics) metrics.get(worker);
            metrics.set(worker, new SegmentedRaftLogMetrics(replica.division().getMemberId()) {
                @Override
                public UncheckedAutoCloseable startTaskExecutionTimer(Class<?> task) {
                    await(release);
                    return former.startTaskExecutionTimer(task);
                }
            });
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("this version of Ratis writes its log in another way", e);
        }
    }

    private static void await(CompletableFuture<Void> release) {
        try {
            release.get();
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
