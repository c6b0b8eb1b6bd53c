package io.mq.core.queue.scan;

import io.mq.core.backlog.BacklogBypass;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Returns to the busy keys whose admitted messages have run out. It also tops up those that are about to, so that
 * interleaved keys share one read.
 */
final class RefillPlan implements ScanPlan {
    private final Map<Long, Refill> byKey = new HashMap<>();

    /** In the order of their first offsets, so skipping to the first one passes no message of the others. */
    private final Deque<Refill> pending = new ArrayDeque<>();

    private static final class Refill {
        BusyKey key;
        int wanted;

        Refill(BusyKey key, int wanted) {
            this.key = key;
            this.wanted = wanted;
        }

        boolean endsAt(long position) {
            return wanted == 0 || position >= key.toExclusive();
        }
    }

    /** @param room the number of blocked messages that the backlog may gain */
    RefillPlan(BacklogBypass backlog, List<BusyKey> keys, int room, int countMax) {
        List<BusyKey> low = keys.stream()
                .filter(key -> backlog.countWaiting(key.digest()) < FIRST_SHARE)
                .sorted(Comparator.comparingLong(BusyKey::fromInclusive))
                .toList();
        int share = Math.max(1, Math.min(room / (ROOM_DIVISOR + low.size()), countMax / Math.max(1, low.size())));
        for (BusyKey key : low) {
            int waiting = backlog.countWaiting(key.digest());
            Refill refill = new Refill(key, waiting == 0 ? share : Math.min(share, FIRST_SHARE) - waiting);
            if (refill.wanted > 0) {
                byKey.put(key.digest(), refill);
                pending.add(refill);
            }
        }
    }

    @Override
    public long skip(long position) {
        return Math.max(position, pending.element().key.fromInclusive());
    }

    @Override
    public boolean endsAt(long position) {
        while (!pending.isEmpty() && pending.element().endsAt(position)) {
            pending.remove();
        }
        return pending.isEmpty();
    }

    @Override
    public boolean considers(long key, long offset) {
        Refill refill = byKey.get(key);
        return refill != null && !refill.endsAt(offset);
    }

    @Override
    public boolean tryTake(long key, long offset) {
        Refill refill = byKey.get(key);
        if (--refill.wanted == 0) {
            refill.key = refill.key.startingAt(offset + 1);
        }
        return true;
    }

    @Override
    public Collection<BusyKey> changes(long position) {
        return byKey.values().stream()
                .map(refill -> refill.wanted == 0 ? refill.key : refill.key.startingAt(position))
                .toList();
    }
}
