package io.mq.cluster.ratis;

import io.mq.cluster.ratis.ReplicaGroup.Replica;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Simulates a slow common pool for one replica. Ratis chains a follower's appends on that pool, and this class inserts
 * a future into the chain. Blocking the pool itself would delay every test in the process, and would have no effect on
 * two cores, where the JDK does not use the common pool.
 */
final class LateAppends {

    private LateAppends() {}

    /** The replica accepts appends as before, but none reaches its log until the future completes. */
    @SuppressWarnings("unchecked") // The type of the field in Ratis 3.2.2.
    static void holdUntil(Replica replica, CompletableFuture<Void> release) throws IOException {
        Object indices = field(replica.division(), "appendLogTermIndices");
        var chain = (AtomicReference<CompletableFuture<Void>>) field(indices, "future");
        var unused = chain.updateAndGet(last -> last.thenCompose(written -> release));
    }

    private static Object field(Object owner, String name) {
        try {
            Field field = owner.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return field.get(owner);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("this version of Ratis chains its appends in another way", e);
        }
    }
}
