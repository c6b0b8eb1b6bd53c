package io.mq.cluster.ratis;

import io.mq.cluster.ratis.ReplicaGroup.Replica;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Delays one follower's log writes, as a busy common pool would. Ratis runs these writes as a chain of futures on that
 * pool, and this class inserts an incomplete future into the chain.
 *
 * <p>Blocking the pool itself would delay every test in the process. It would also have no effect on two cores, where
 * the JDK does not use the common pool.
 */
final class LateAppends {

    private LateAppends() {}

    /**
     * Holds back the replica's log writes until {@code release} completes. The replica still accepts appends in the
     * meantime.
     */
    @SuppressWarnings("unchecked") // The cast matches the private field's type in Ratis 3.2.2.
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
