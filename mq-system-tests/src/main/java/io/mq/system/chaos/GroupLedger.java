package io.mq.system.chaos;

import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What a consumer group was sent of a topic, and how far its commits got. Thread-safe. */
final class GroupLedger {

    private final String group;
    private final List<Partition> partitions;

    private static final class Partition {

        /** One more than the highest offset that was sent. */
        private long sentEnd;

        private long skipped;
        private long committedAcknowledged;
        private long committedAttempted;

        /** Offsets that a member has read and committed. */
        private final BitSet finished = new BitSet();
    }

    GroupLedger(String group, int partitions) {
        this.group = group;
        this.partitions = Stream.generate(Partition::new).limit(partitions).toList();
    }

    String group() {
        return group;
    }

    /** A member was sent this one; what no member was sent before it, the group has missed. */
    synchronized void sent(int partition, long offset) {
        Partition sent = partitions.get(partition);
        sent.skipped += Math.max(0, offset - sent.sentEnd);
        sent.sentEnd = Math.max(sent.sentEnd, offset + 1);
    }

    /** Whether the group was sent something of all partitions up to these offsets, each one more than the last. */
    synchronized boolean isSentUpTo(List<Long> ends) {
        return IntStream.range(0, partitions.size()).allMatch(i -> partitions.get(i).sentEnd >= ends.get(i));
    }

    synchronized void findSkipped(Findings findings) {
        for (int i = 0; i < partitions.size(); i++) {
            long skipped = partitions.get(i).skipped;
            findings.lost(skipped, "partition %d: %s was not sent %d messages".formatted(i, group, skipped));
        }
    }

    /** A member has read and committed [from, to) under one assignment: no other can have done the same with any of them. */
    synchronized void finished(int partition, long from, long to, Findings findings) {
        BitSet finished = partitions.get(partition).finished;
        int again = finished.nextSetBit(Math.toIntExact(from));
        if (again >= 0 && again < to) {
            findings.reordered(
                    "partition %d: %s was sent %d again after it was committed".formatted(partition, group, again));
        }
        finished.set(Math.toIntExact(from), Math.toIntExact(to));
    }

    synchronized void commitAttempted(int partition, long offset) {
        Partition committed = partitions.get(partition);
        committed.committedAttempted = Math.max(committed.committedAttempted, offset);
    }

    synchronized void commitAcknowledged(int partition, long offset) {
        Partition committed = partitions.get(partition);
        committed.committedAcknowledged = Math.max(committed.committedAcknowledged, offset);
    }

    /** Whether the group may be here after a restart: not before what it was promised, not after what it asked for. */
    synchronized boolean allowsCommitted(int partition, long offset) {
        Partition committed = partitions.get(partition);
        return offset >= committed.committedAcknowledged && offset <= committed.committedAttempted;
    }

    /** How far the group was sent each partition. */
    @Override
    public synchronized String toString() {
        return group + " "
                + partitions.stream().map(partition -> partition.sentEnd).toList();
    }
}
