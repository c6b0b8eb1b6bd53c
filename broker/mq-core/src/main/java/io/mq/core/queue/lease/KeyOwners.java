package io.mq.core.queue.lease;

import io.mq.core.backlog.MessageChooser.KeyAffinity;
import io.mq.core.backlog.MessageChooser.ReadyKey;
import io.mq.core.queue.context.StateMemory;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

/**
 * Remembers which member owns each key of a partition, among the members with the same {@link Selection}. When memory
 * is short, the least recently used keys lose their owner. Confined to the dispatcher's executor.
 */
public final class KeyOwners {
    private static final Logger LOG = System.getLogger(KeyOwners.class.getName());

    /** Further keys use only spare memory, so that a queue with ever new keys leaves room for other consumers. */
    public static final int PREFERRED_KEYS_MAX = 4096;

    private static final int KEY_HEAP_BYTES = 104;

    private final StateMemory memory;

    /** For each member, the value of {@link #assignments} when it last got a new key. */
    private final Map<Member, Long> lastAssignments = new HashMap<>();

    private SequencedMap<Long, Owner> ownersOldestFirst = new LinkedHashMap<>();
    private long assignments;
    private boolean isShortageLogged;

    /** @param firstOffset the message with which the member got the key */
    private record Owner(Member member, long firstOffset) {}

    KeyOwners(StateMemory memory) {
        this.memory = memory;
    }

    /** A key is new again if its owner has released the first message, which it may only have prefetched. */
    boolean isNew(ReadyKey ready) {
        Owner owner = ownersOldestFirst.get(ready.key());
        return owner == null || (owner.firstOffset == ready.offset() && ready.attempts() == 0);
    }

    KeyAffinity affinityOf(Member member, int newKeysMax) {
        return new KeyAffinity(
                ready -> isNew(ready)
                        || ownersOldestFirst.get(ready.key()).member.equals(member),
                this::isNew,
                newKeysMax);
    }

    /** Puts the member first that has waited longest for a new key. */
    Comparator<Member> turnOrder() {
        return Comparator.comparingLong(member -> lastAssignments.getOrDefault(member, 0L));
    }

    void assign(Member member, Map<Long, Long> firstOffsetsByKey) {
        int sizeBefore = ownersOldestFirst.size();
        firstOffsetsByKey.forEach((key, offset) -> {
            Owner owner = ownersOldestFirst.remove(key);
            if (owner == null || !owner.member.equals(member)) {
                owner = new Owner(member, offset);
                lastAssignments.put(member, ++assignments);
            }
            ownersOldestFirst.put(key, owner);
        });
        charge(ownersOldestFirst.size() - sizeBefore);
        while (ownersOldestFirst.size() > Math.min(sizeBefore, PREFERRED_KEYS_MAX) && !fitsInMemory()) {
            ownersOldestFirst.pollFirstEntry();
            charge(-1);
            logShortage(member.request);
        }
    }

    private boolean fitsInMemory() {
        return ownersOldestFirst.size() > PREFERRED_KEYS_MAX
                ? memory.hasSpareRoomForKeys()
                : memory.hasRoomForSelections(0);
    }

    private void logShortage(WorkRequest request) {
        // Short-lived consumers have few keys, and would repeat the message.
        if (!isShortageLogged && assignments > PREFERRED_KEYS_MAX) {
            isShortageLogged = true;
            LOG.log(
                    Level.INFO,
                    "The least recently used keys of topic ''{0}'' may move to other consumers of group ''{1}'';"
                            + " raise mq.queues.state-bytes-max to keep more keys with their consumers",
                    request.topic(),
                    request.group());
        }
    }

    void remove(Member member) {
        if (lastAssignments.remove(member) == null) {
            return;
        }
        int sizeBefore = ownersOldestFirst.size();
        ownersOldestFirst.values().removeIf(owner -> owner.member.equals(member));
        charge(ownersOldestFirst.size() - sizeBefore);
        if (ownersOldestFirst.size() <= sizeBefore / 2) {
            // A hash table never shrinks by itself.
            ownersOldestFirst = new LinkedHashMap<>(ownersOldestFirst);
        }
    }

    private void charge(int keys) {
        memory.chargeSelections((long) keys * KEY_HEAP_BYTES);
    }
}
