package io.mq.core.session.quota;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Tracks the usage of each user on this node. Single sign-on can introduce any number of user names, so idle accounts
 * are removed. Once there are {@link #COUNT_MAX} accounts, all further users share one account and its quota.
 *
 * <p>Thread-safe.
 */
public final class Accounts {

    static final int COUNT_MAX = 10_000;

    /**
     * An account is removed after it has been unused for a whole period of this length. The period is far longer than a
     * metrics scrape interval, so the account's final counts are still scraped.
     */
    public static final Duration IDLE_PERIOD = Duration.ofHours(1);

    /** The name of the shared overflow account. It is not a valid user name, so it cannot collide with one. */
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

    public Accounts(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.periodStartNanos = nanoClock.getAsLong();
    }

    public Account of(String user) {
        Entry entry = byUser.get(user);
        if (entry == null) {
            entry = byUser.computeIfAbsent(
                    byUser.size() < COUNT_MAX ? user : OTHERS, name -> new Entry(new Account(name, nanoClock)));
        }
        entry.isUsedInPeriod = true;
        return entry.account;
    }

    public Collection<Account> all() {
        return byUser.values().stream().map(entry -> entry.account).toList();
    }

    /**
     * Removes the accounts that were unused during the last period. Must be called periodically.
     *
     * @param withStreams supplies the accounts that have open streams. They are kept, because a stream signs in only
     *     once and would otherwise look idle.
     */
    public synchronized void removeIdle(Supplier<Set<Account>> withStreams) {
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
