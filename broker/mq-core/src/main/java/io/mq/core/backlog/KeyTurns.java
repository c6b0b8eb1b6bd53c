package io.mq.core.backlog;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Shares the workers between a busy key and the keys far behind it. Every second lease starts with those keys, in
 * rotation; messages without a key count as one key. The state is local to the node, because lease commands name the
 * chosen messages. Guarded by the backlog's lock.
 */
final class KeyTurns {
    /** A bypass keeps fewer messages ready, unless a selector is searching. */
    private static final int CANDIDATES_MAX = 2000;

    private boolean isTurnNext;
    private long lastKey;

    /**
     * Adds the messages whose turn it is to an empty selection, and returns them.
     *
     * @param oldest the message that would go first otherwise
     * @param candidates the ready messages that may overtake it, oldest first
     */
    List<Slot> take(Slot oldest, Stream<Slot> candidates, LeaseSelection selection) {
        // A suspected poison message has waited for a lightly loaded worker, and must not lose it.
        if (oldest.nextOfKey == null || selection.isSuspect(oldest)) {
            return List.of();
        }
        boolean isTurn = isTurnNext;
        isTurnNext = !isTurn;
        if (!isTurn) {
            return List.of();
        }
        long firstKey = lastKey + 1;
        List<Slot> inRotation = candidates
                .limit(CANDIDATES_MAX)
                .sorted(Comparator.comparing(slot -> slot.key - firstKey, Long::compareUnsigned))
                .toList();
        for (Slot slot : inRotation) {
            if (selection.tryAdd(slot)) {
                lastKey = slot.key;
            } else if (!selection.isSuspect(slot)) {
                break;
            }
        }
        return selection.picked();
    }
}
