package io.mq.core.queue.scan;

import io.mq.core.backlog.BacklogBypass;
import io.mq.core.queue.context.KeyReader;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/** Examines messages for the first time. It takes them all, until their key has its share and so becomes busy. */
final class FrontierPlan implements ScanPlan {
    /** Bounds the memory that one scan adds. */
    private static final int NEW_KEYS_MAX = 256;

    private final BacklogBypass backlog;
    private final Map<Long, BusyKey> busy;
    private final long frontier;
    private final Map<Long, BusyKey> changed = new HashMap<>();
    private final Map<Long, Integer> waitingByKey = new HashMap<>();
    private int room;
    private int newKeys;

    /** @param room the number of blocked messages that the backlog may gain */
    FrontierPlan(BacklogBypass backlog, Map<Long, BusyKey> busy, long frontier, int room) {
        this.backlog = backlog;
        this.busy = busy;
        this.frontier = frontier;
        this.room = room;
    }

    @Override
    public long skip(long position) {
        return Math.max(position, frontier);
    }

    @Override
    public boolean endsAt(long position) {
        return newKeys == NEW_KEYS_MAX;
    }

    @Override
    public boolean considers(long key, long offset) {
        return changed.compute(key, (digest, seen) -> {
                    BusyKey known = seen == null ? busy.get(digest) : seen;
                    return known == null ? null : new BusyKey(digest, known.fromInclusive(), offset + 1);
                })
                == null;
    }

    @Override
    public boolean tryTake(long key, long offset) {
        if (key == KeyReader.NO_KEY) {
            return true;
        }
        int waiting = waitingByKey.computeIfAbsent(key, backlog::countWaiting);
        if (waiting >= Math.min(FIRST_SHARE, 1 + room / ROOM_DIVISOR)) {
            changed.put(key, new BusyKey(key, offset, offset + 1));
            newKeys++;
            return false;
        }
        waitingByKey.put(key, waiting + 1);
        room -= waiting > 0 ? 1 : 0;
        return true;
    }

    @Override
    public Collection<BusyKey> changes(long position) {
        return changed.values();
    }
}
