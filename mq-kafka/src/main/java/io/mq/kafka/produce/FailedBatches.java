package io.mq.kafka.produce;

import io.mq.core.memory.MemoryAccount;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What a connection remembers about batches that the client must send again, charged to the memory budget.
 *
 * <p>Confined to the connection's worker.
 */
final class FailedBatches<K, V> implements AutoCloseable {

    /** Includes a topic name of the maximum length. */
    static final int ENTRY_BYTES = 500;

    /** One for each request that a producer may have in flight, so that it makes progress while memory is short. */
    static final int ASSURED = 5;

    private final MemoryAccount memory;
    private final int sizeMax;
    private Map<K, V> entries = new LinkedHashMap<>();
    private boolean isClosed;

    FailedBatches(MemoryAccount memory, int sizeMax) {
        this.memory = memory;
        this.sizeMax = sizeMax;
    }

    Optional<V> find(K key) {
        return Optional.ofNullable(entries.get(key));
    }

    /** Changes an entry that exists, without making it the newest. */
    void replace(K key, V value) {
        entries.replace(key, value);
    }

    /** Adds the newest entry. Without room, it takes the place of the oldest if that may go, or else is dropped. */
    void add(K key, V value, Predicate<V> mayGo) {
        remove(key);
        if (!isClosed && (tryCharge() || tryEvictOldest(mayGo))) {
            entries.put(key, value);
        }
    }

    private boolean tryCharge() {
        if (entries.size() < ASSURED) {
            memory.charge(ENTRY_BYTES);
            return true;
        }
        // New consumers are refused from three quarters, so stop before that.
        return entries.size() < sizeMax && memory.tryAcquire(ENTRY_BYTES, memory.limit() / 8 * 5);
    }

    private boolean tryEvictOldest(Predicate<V> mayGo) {
        Map.Entry<K, V> oldest = entries.entrySet().iterator().next();
        return mayGo.test(oldest.getValue()) && entries.remove(oldest.getKey()) != null;
    }

    void remove(K key) {
        if (!entries.isEmpty() && entries.remove(key) != null) {
            memory.release(ENTRY_BYTES);
            if (entries.isEmpty()) {
                // A hash table does not shrink.
                entries = new LinkedHashMap<>();
            }
        }
    }

    @Override
    public void close() {
        isClosed = true;
        memory.release((long) entries.size() * ENTRY_BYTES);
        entries.clear();
    }
}
