package io.mq.batch;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Chooses the partition for a message that does not specify one. A message with a key goes to the partition that
 * Kafka's default partitioner would choose, so that producers can migrate from Kafka. Messages without a key are
 * distributed round-robin.
 *
 * <p>Thread-safe.
 */
public final class Partitioner {

    private final AtomicInteger roundRobinCounter = new AtomicInteger();

    /** Returns the partition for a message with this key, from 0 to {@code partitions - 1}. */
    public int choose(Optional<ByteBuffer> key, int partitions) {
        if (partitions == 1) {
            return 0;
        }
        int number = key.map(Partitioner::murmur2).orElseGet(roundRobinCounter::getAndIncrement);
        return (number & Integer.MAX_VALUE) % partitions;
    }

    /** Advances the round-robin, so that a partition that takes over another's message does not get the next one too. */
    public void skipTurn() {
        roundRobinCounter.incrementAndGet();
    }

    /** Returns the shard whose leader is the coordinator of the named consumer group. */
    public static int coordinatorShardOf(String name, int shards) {
        return (murmur2(StandardCharsets.UTF_8.encode(name)) & Integer.MAX_VALUE) % shards;
    }

    /** Computes the 32-bit MurmurHash2 with Kafka's seed. Source: Austin Appleby, smhasher, MurmurHash2.cpp. */
    static int murmur2(ByteBuffer key) {
        int m = 0x5bd1e995;
        ByteBuffer data = key.slice().order(ByteOrder.LITTLE_ENDIAN);
        int hash = 0x9747b28c ^ data.remaining();
        while (data.remaining() >= Integer.BYTES) {
            int k = data.getInt() * m;
            k ^= k >>> 24;
            hash = hash * m ^ k * m;
        }
        int rest = data.remaining();
        for (int i = rest - 1; i >= 0; i--) {
            hash ^= (data.get(data.position() + i) & 0xFF) << (8 * i);
        }
        if (rest > 0) {
            hash *= m;
        }
        hash ^= hash >>> 13;
        hash *= m;
        return hash ^ hash >>> 15;
    }
}
