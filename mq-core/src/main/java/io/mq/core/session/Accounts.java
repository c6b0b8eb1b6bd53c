package io.mq.core.session;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The usage of each user at this node. A single sign-on can bring any number of names, so idle accounts are removed, and users
 * beyond the limit share one account and its quota.
 *
 * <p>Safe for use by any thread.
 */
final class Accounts {

    static final int COUNT_MAX = 10_000;

    /** An account is removed if it is not used for a whole such period: far longer than between two scrapes of its metrics. */
    static final Duration IDLE_PERIOD = Duration.ofHours(1);

    /** Not a valid user name. */
    private static final String OTHERS = "*";

    private final LongSupplier nanoClock;
    private final Map<String, Entry> byUser = new ConcurrentHashMap<>();

    /** Guarded by {@code this}. */
    private long periodStartNanos;

    private static final class Entry {
        final Account account;
        volatile boolean isUsedInPeriod;

        Entry(Account account) {
            this.account = account;
        }
    }

    Accounts(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.periodStartNanos = nanoClock.getAsLong();
    }

    Account of(String user) {
        Entry entry = byUser.get(user);
        if (entry == null) {
            entry = byUser.computeIfAbsent(
                    byUser.size() < COUNT_MAX ? user : OTHERS, name -> new Entry(new Account(name, nanoClock)));
        }
        entry.isUsedInPeriod = true;
        return entry.account;
    }

    Collection<Account> all() {
        return byUser.values().stream().map(entry -> entry.account).toList();
    }

    /**
     * To be called regularly.
     *
     * @param withStreams the accounts of open streams, which use them without signing in again
     */
    synchronized void removeIdle(Supplier<Set<Account>> withStreams) {
        long now = nanoClock.getAsLong();
        if (now - periodStartNanos < IDLE_PERIOD.toNanos()) {
            return;
        }
        periodStartNanos = now;
        Set<Account> streaming = withStreams.get();
        byUser.values()
                .removeIf(entry -> !entry.isUsedInPeriod
                        && entry.account.connections().get() == 0
                        && !streaming.contains(entry.account));
        byUser.values().forEach(entry -> entry.isUsedInPeriod = false);
    }
}
