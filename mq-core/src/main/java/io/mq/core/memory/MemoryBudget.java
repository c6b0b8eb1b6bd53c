package io.mq.core.memory;

import java.util.Arrays;
import java.util.List;

/**
 * The memory of one node that its clients can fill, as an account for each {@link Share}.
 *
 * <p>Safe for use by any thread.
 */
public final class MemoryBudget {

    private final MemoryLimits limits;

    /** In the order of {@link Share}. */
    private final List<MemoryAccount> accounts;

    public MemoryBudget(MemoryLimits limits) {
        this.limits = limits;
        this.accounts = Arrays.stream(Share.values())
                .map(share -> new MemoryAccount(share, limits.of(share)))
                .toList();
    }

    public MemoryAccount account(Share share) {
        return accounts.get(share.ordinal());
    }

    public List<MemoryAccount> accounts() {
        return accounts;
    }

    public MemoryLimits limits() {
        return limits;
    }
}
