package io.mq.core.broker.group;

import io.mq.core.broker.group.GroupDescription.GroupPartition;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * Detects consumers that repeatedly disconnect right after receiving the same message, and therefore never get past it.
 *
 * <p>Thread-safe.
 */
public final class StuckReaders {

    private static final Logger LOG = System.getLogger(StuckReaders.class.getName());

    /**
     * A consumer counts as stuck after this many consecutive disconnects at the same offset. Fewer disconnects may be a
     * coincidence.
     */
    private static final int DISCONNECTS_UNTIL_STUCK = 3;

    /** The maximum number of consumers tracked. The one that disconnected longest ago is evicted first. */
    private static final int READERS_MAX = 1000;

    private final SequencedMap<Reader, Disconnects> disconnects = new LinkedHashMap<>();

    /**
     * Identifies the consumer of a partition.
     *
     * @param group the group name; empty for a consumer without a group
     * @param client the client's host for a consumer without a group; otherwise empty
     */
    public record Reader(String group, String client, String topic, int partition) {

        @Override
        public String toString() {
            return group.isEmpty() ? "readers at " + client : "consumers of group '" + group + "'";
        }
    }

    /** @param bytes the size of the message as sent */
    private record Disconnects(long offset, int bytes, String advice, int times) {}

    /**
     * Records that a consumer disconnected right after it was sent a message.
     *
     * @param bytes the size of the message as sent
     * @param advice the likely cause and its fix, appended to the warning
     */
    public synchronized void recordDisconnect(Reader reader, long offset, int bytes, String advice) {
        Disconnects before = disconnects.remove(reader);
        int times = before != null && before.offset == offset ? before.times + 1 : 1;
        Disconnects now = new Disconnects(offset, bytes, advice, times);
        disconnects.put(reader, now);
        if (disconnects.size() > READERS_MAX) {
            disconnects.pollFirstEntry();
        }
        if (times == DISCONNECTS_UNTIL_STUCK) {
            LOG.log(Level.WARNING, text(reader, now));
        }
    }

    /** Resets the disconnect count of a consumer that has made progress. */
    public synchronized void recordProgress(Reader reader) {
        disconnects.remove(reader);
    }

    private static String text(Reader reader, Disconnects end) {
        return "%s have disconnected %d times in a row right after offset %d of topic '%s', partition %d, a message of %d bytes: %s"
                .formatted(reader, end.times, end.offset, reader.topic, reader.partition, end.bytes, end.advice);
    }

    /** Returns a warning for each partition in which the group is stuck. The list is normally empty. */
    synchronized List<String> problems(String group, List<GroupPartition> partitions) {
        return partitions.stream()
                .map(partition -> problem(new Reader(group, "", partition.topic(), partition.partition()), partition))
                .filter(text -> !text.isEmpty())
                .toList();
    }

    private String problem(Reader reader, GroupPartition partition) {
        Disconnects end = disconnects.get(reader);
        boolean isStuck = end != null
                && end.times >= DISCONNECTS_UNTIL_STUCK
                && partition.committed().orElse(0) <= end.offset;
        return isStuck ? text(reader, end) : "";
    }
}
