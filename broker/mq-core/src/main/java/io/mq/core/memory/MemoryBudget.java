package io.mq.core.memory;

import io.mq.core.capacity.Capacities;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Bounds the memory that clients can make a node use, with one account per {@link Share}.
 *
 * <p>Thread-safe.
 */
public final class MemoryBudget {

    private final MemoryLimits limits;
    private final Capacities capacities = new Capacities();

    private final Map<Share, MemoryAccount> accounts = new EnumMap<>(Share.class);

    public MemoryBudget(MemoryLimits limits) {
        this.limits = limits;
        limits.bytes().forEach((share, limit) -> accounts.put(share, new MemoryAccount(share, limit, capacities)));
    }

    public MemoryAccount account(Share share) {
        return accounts.get(share);
    }

    public List<MemoryAccount> accounts() {
        return List.copyOf(accounts.values());
    }

    public MemoryLimits limits() {
        return limits;
    }

    /** Returns the node's reported limits: those of the shares, and all counts. */
    public Capacities capacities() {
        return capacities;
    }
}
