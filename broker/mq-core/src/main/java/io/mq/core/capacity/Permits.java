package io.mq.core.capacity;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** A semaphore that reports itself as a {@link Capacity}. Thread-safe and non-blocking. */
public final class Permits {

    private final long max;
    private final AtomicLong used = new AtomicLong();
    private final Map<String, Long> byHolder = new ConcurrentHashMap<>();
    private final Capacity capacity;

    public Permits(Capacities capacities, Capacity.Description description, long max) {
        this.max = max;
        this.capacity = capacities.add(
                description,
                () -> new Fill(used.get(), max),
                () -> byHolder.entrySet().stream().map(held -> new Holder(held.getKey(), held.getValue())));
    }

    /** Takes the holder's amount if it fits. The caller must then {@link #release} an equal holder. */
    public boolean tryAcquire(Holder holder) {
        if (used.addAndGet(holder.amount()) > max) {
            used.addAndGet(-holder.amount());
            capacity.countRefusal();
            return false;
        }
        byHolder.merge(holder.name(), holder.amount(), Long::sum);
        return true;
    }

    /** Like {@link #tryAcquire}, but throws a retriable {@link BrokerException}. */
    public void acquire(Holder holder) {
        if (!tryAcquire(holder)) {
            throw capacity.busy(max);
        }
    }

    public void release(Holder holder) {
        byHolder.computeIfPresent(
                holder.name(), (name, held) -> held == holder.amount() ? null : held - holder.amount());
        used.addAndGet(-holder.amount());
    }
}
