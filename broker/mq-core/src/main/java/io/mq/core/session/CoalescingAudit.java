package io.mq.core.session;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Bounds the events that a client can cause with every commit, so that they do not displace the rest of the audit log.
 * In each period, a user's first event of a kind is recorded at once, and the further ones as one event at the end.
 *
 * <p>Thread-safe and non-blocking.
 */
final class CoalescingAudit implements Audit {

    static final Duration PERIOD = Duration.ofMinutes(1);

    /** Beyond this many kinds of events, a user's objects are no longer told apart. */
    static final int KINDS_PER_USER_MAX = 20;

    /** Further users count as one. */
    private static final int USERS_MAX = 100;

    private static final String OTHERS = "*";

    private record EventKind(String user, String action, String object, Outcome outcome) {}

    private record Repeats(long count, Event last) {}

    private final Audit audit;
    private final LongSupplier nanoClock;
    private final Map<String, Map<EventKind, Repeats>> byUser = new LinkedHashMap<>();
    private long periodStartNanos;

    CoalescingAudit(Audit audit, LongSupplier nanoClock) {
        this.audit = audit;
        this.nanoClock = nanoClock;
        this.periodStartNanos = nanoClock.getAsLong();
    }

    @Override
    public synchronized void add(Event event) {
        flushIfDue();
        String user = byUser.size() < USERS_MAX || byUser.containsKey(event.user()) ? event.user() : OTHERS;
        Map<EventKind, Repeats> kinds = byUser.computeIfAbsent(user, first -> new LinkedHashMap<>());
        EventKind kind = new EventKind(user, event.action(), event.object(), event.outcome());
        if (kinds.size() >= KINDS_PER_USER_MAX && !kinds.containsKey(kind)) {
            kind = new EventKind(user, event.action(), OTHERS, event.outcome());
        }
        Repeats before = kinds.get(kind);
        kinds.put(kind, new Repeats(before == null ? 0 : before.count + 1, event));
        if (before == null) {
            audit.add(event);
        }
    }

    /** Records the repeats of a period that has ended. Must be called periodically. */
    synchronized void flushIfDue() {
        long now = nanoClock.getAsLong();
        if (now - periodStartNanos >= PERIOD.toNanos()) {
            periodStartNanos = now;
            flush();
        }
    }

    synchronized void flush() {
        byUser.values().forEach(kinds -> kinds.forEach(this::summarize));
        byUser.clear();
    }

    private void summarize(EventKind kind, Repeats repeats) {
        if (repeats.count > 0) {
            Event last = repeats.last;
            String detail = repeats.count + " more within a minute"
                    + (last.detail().isEmpty() ? "" : "; the last: " + last.detail());
            audit.add(
                    new Event(last.time(), kind.user, last.address(), kind.action, kind.object, kind.outcome, detail));
        }
    }
}
