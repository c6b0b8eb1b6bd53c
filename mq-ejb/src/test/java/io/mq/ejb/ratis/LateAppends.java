package io.mq.ejb.ratis;

import io.mq.ejb.ratis.ReplicaGroup.Replica;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Has the common pool be late for one replica. Ratis chains a follower's appends on that pool, and this puts a link into the chain.
 * To block the pool itself would delay every test in the process, and none on two cores, where the JDK does not use it.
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
