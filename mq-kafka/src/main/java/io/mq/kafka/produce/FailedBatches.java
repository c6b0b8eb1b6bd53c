package io.mq.kafka.produce;

import io.mq.core.memory.MemoryAccount;
import io.mq.kafka.produce.ProducerConnection.Position;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The batches that a connection's client must send again, at most one per key. They are charged to the memory budget.
 *
 * <p>Confined to the connection's worker.
 */
final class FailedBatches<K> implements AutoCloseable {

    /** Includes a topic name of the maximum length. */
    static final int ENTRY_BYTES = 500;

    /** One for each request that a producer may have in flight, so that it makes progress while memory is short. */
    static final int ASSURED = 5;

    /** After this time, the client has presumably sent the batch to another node, or has given up. */
    static final Duration AGE_MAX = Duration.ofMinutes(2);

    private record Failure(Position batch, long timeMillis) {}

    private final MemoryAccount memory;
    private final InstantSource clock;
    private final int sizeMax;
    private final Duration ageMin;

    /** The oldest comes first. */
    private Map<K, Failure> failures = new LinkedHashMap<>();

    private boolean isClosed;

    /** @param ageMin how long a batch is kept although there is no room for newer ones */
    FailedBatches(MemoryAccount memory, InstantSource clock, int sizeMax, Duration ageMin) {
        this.memory = memory;
        this.clock = clock;
        this.sizeMax = sizeMax;
        this.ageMin = ageMin;
    }

    Optional<Position> find(K key) {
        removeExpired();
        return Optional.ofNullable(failures.get(key)).map(Failure::batch);
    }

    /** Replaces the key's batch. Returns false if there is no room. */
    boolean tryPut(K key, Position batch) {
        remove(key);
        if (isClosed || !(tryCharge() || tryEvictOldest(ageMin))) {
            return false;
        }
        failures.put(key, new Failure(batch, clock.millis()));
        return true;
    }

    private boolean tryCharge() {
        if (failures.size() < ASSURED) {
            memory.charge(ENTRY_BYTES);
            return true;
        }
        // New consumers are refused from three quarters, so stop before that.
        return failures.size() < sizeMax && memory.tryAcquire(ENTRY_BYTES, memory.limit() / 8 * 5);
    }

    /** Does not release the memory. */
    private boolean tryEvictOldest(Duration age) {
        Map.Entry<K, Failure> oldest = failures.entrySet().iterator().next();
        return clock.millis() - oldest.getValue().timeMillis >= age.toMillis()
                && failures.remove(oldest.getKey()) != null;
    }

    void remove(K key) {
        if (!failures.isEmpty() && failures.remove(key) != null) {
            release();
        }
        removeExpired();
    }

    private void removeExpired() {
        while (!failures.isEmpty() && tryEvictOldest(AGE_MAX)) {
            release();
        }
    }

    private void release() {
        memory.release(ENTRY_BYTES);
        if (failures.isEmpty()) {
            // A hash table does not shrink.
            failures = new LinkedHashMap<>();
        }
    }

    @Override
    public void close() {
        isClosed = true;
        memory.release((long) failures.size() * ENTRY_BYTES);
        failures.clear();
    }
}
