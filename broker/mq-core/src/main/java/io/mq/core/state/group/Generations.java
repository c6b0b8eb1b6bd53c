package io.mq.core.state.group;

import static io.mq.core.state.table.ColumnType.LONG;
import static io.mq.core.state.table.ColumnType.TEXT;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.state.table.Rows;
import io.mq.core.state.table.StateTable;
import io.mq.core.state.table.StoredRow;
import java.util.Map;

/**
 * The assignment generation for each consumer group and partition. The generation increases whenever the partition is
 * assigned to a consumer, and whenever the group seeks. Offset commits from earlier generations are rejected. This
 * fences the partition's previous consumer, even if its node has not learned of the reassignment yet.
 *
 * <p>Modified only by the state machine thread; any thread may read.
 */
public final class Generations {

    public static final StateTable<GroupOffset.Key, Long> LATEST = StateTable.<GroupOffset.Key, Long>named(
                    "group_generation")
            .key("group_name", TEXT, GroupOffset.Key::group)
            .partitionKey(GroupOffset.Key::partition)
            .value("generation", LONG, generation -> generation)
            .readAs(row -> new GroupOffset.Key(row.nextText(), row.nextPartition()), StoredRow::nextLong);

    private final Rows<GroupOffset.Key, Long> latest = new Rows<>(LATEST);

    Generations() {}

    /** Returns the latest generation, or 0 if there is none. */
    long latest(GroupOffset.Key key) {
        return latest.getOrDefault(key, 0L);
    }

    /** Starts and returns a new generation, greater than both the latest generation and {@code after}. */
    long next(GroupOffset.Key key, long after) {
        long next = Math.max(after, latest(key)) + 1;
        latest.put(key, next);
        return next;
    }

    /**
     * Increments the generation, so that commits from the partition's current consumer are rejected. Does nothing if
     * there is no generation yet.
     */
    void end(GroupOffset.Key key) {
        if (latest.find(key).isPresent()) {
            next(key, 0);
        }
    }

    /** Throws a {@link BrokerException} with {@link Reason#COMMIT_FENCED} if a later generation exists. */
    void requireLatest(GroupOffset.Key key, long generation) {
        if (generation < latest(key)) {
            throw outdated(key, generation);
        }
    }

    /** Creates the error for a commit from an outdated generation. */
    public static BrokerException outdated(GroupOffset.Key key, long generation) {
        return BrokerException.of(
                Reason.COMMIT_FENCED,
                "partition %d (generation %d) is no longer assigned to this consumer, or a seek has moved its group; continue with the current assignment"
                        .formatted(key.partition().partition(), generation),
                Map.of("consumer_group", key.group(), "generation", Long.toString(generation)));
    }

    void forget(GroupOffset.Key key) {
        latest.remove(key);
    }

    Rows<?, ?> rows() {
        return latest;
    }
}
