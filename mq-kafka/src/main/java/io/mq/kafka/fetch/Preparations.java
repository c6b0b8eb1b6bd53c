package io.mq.kafka.fetch;

import io.mq.core.broker.client.KafkaTraffic;
import io.mq.core.broker.kafka.PreparedFetch;
import io.mq.core.memory.MemoryAccount;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** The {@linkplain PreparedFetch prepared fetches} of all connections. Thread-safe. */
final class Preparations {

    /** A client that takes longer between its fetches would not notice the gain. */
    static final Duration LIFETIME = Duration.ofSeconds(1);

    /** The preparations that are left out after a useless one, so that a slow or seeking client wastes little work. */
    static final int SKIPS = 16;

    private final MemoryAccount memory;
    private final KafkaTraffic traffic;
    private final Duration lifetime;
    private final Set<PreparedFetch> all = ConcurrentHashMap.newKeySet();

    Preparations(MemoryAccount memory, KafkaTraffic traffic, Duration lifetime) {
        this.memory = memory;
        this.traffic = traffic;
        this.lifetime = lifetime;
    }

    Slot newSlot() {
        return new Slot();
    }

    /** Holds a connection's one prepared fetch. Confined to its worker, except for {@link #makeRoom}. */
    final class Slot implements AutoCloseable {

        private final AtomicInteger skips = new AtomicInteger();
        private Optional<PreparedFetch> next = Optional.empty();
        private short version;
        private boolean isClosed;

        /** Returns a new preparation for the caller to start, or empty if this one is to be left out. */
        Optional<PreparedFetch> begin(short requestVersion) {
            if (isClosed || skips.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
                return Optional.empty();
            }
            PreparedFetch prepared = new PreparedFetch(memory, lifetime);
            all.add(prepared);
            var _ = prepared.outcome().thenAccept(outcome -> {
                all.remove(prepared);
                skips.set(outcome.usedBytes() > outcome.discardedBytes() ? 0 : SKIPS);
                traffic.preparationEnded(outcome.usedBytes(), outcome.discardedBytes());
            });
            version = requestVersion;
            next = Optional.of(prepared);
            return next;
        }

        /** The version of a request decides which codecs its client can read. */
        Optional<PreparedFetch> take(short requestVersion) {
            Optional<PreparedFetch> taken = next;
            next = Optional.empty();
            if (requestVersion == version) {
                return taken;
            }
            taken.ifPresent(PreparedFetch::discard);
            return Optional.empty();
        }

        /** Discards what all connections have prepared, because a real fetch lacks memory. */
        void makeRoom() {
            all.forEach(PreparedFetch::discard);
        }

        @Override
        public void close() {
            isClosed = true;
            next.ifPresent(PreparedFetch::discard);
        }
    }
}
