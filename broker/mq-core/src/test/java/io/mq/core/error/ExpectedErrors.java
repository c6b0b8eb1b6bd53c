package io.mq.core.error;

import java.nio.channels.ClosedChannelException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Names the errors that a wait may retry, for Awaitility's {@code ignoreExceptionsMatching}. Each predicate also looks
 * at the causes, because futures and streams wrap their failures.
 */
public final class ExpectedErrors {

    private ExpectedErrors() {}

    public static Predicate<Throwable> reason(Reason... reasons) {
        return anyCause(cause ->
                cause instanceof BrokerException error && List.of(reasons).contains(error.reason()));
    }

    public static Predicate<Throwable> type(Class<?>... types) {
        return anyCause(cause -> Stream.of(types).anyMatch(type -> type.isInstance(cause)));
    }

    /** Matches the given reasons, and those of a cluster that is forming, electing a leader or catching up. */
    public static Predicate<Throwable> clusterChange(Reason... more) {
        return reason(more)
                .or(reason(
                        Reason.NOT_LEADER,
                        Reason.OUTCOME_UNKNOWN,
                        Reason.BROKER_BUSY,
                        // The leader's Raft log is not open yet, or has just been closed.
                        Reason.JOURNAL_FAILED,
                        // A new cluster starts at the first feature level.
                        Reason.UPGRADE_UNFINISHED,
                        // The replica has not applied the topic's creation yet.
                        Reason.TOPIC_NOT_FOUND));
    }

    /** Extends {@link #clusterChange} to reads from a replica that lags, or whose files are being replaced. */
    public static Predicate<Throwable> laggingRead(Reason... more) {
        return clusterChange(more)
                .or(reason(Reason.OFFSET_OUT_OF_RANGE))
                .or(type(NoSuchFileException.class, ClosedChannelException.class));
    }

    /** Extends {@link #clusterChange} to cluster operations, which overlook a node that does not respond in a second. */
    public static Predicate<Throwable> slowNode(Reason... more) {
        return clusterChange(more).or(reason(Reason.NODE_NOT_READY, Reason.NODE_NOT_FOUND, Reason.SHARD_NOT_FOUND));
    }

    private static Predicate<Throwable> anyCause(Predicate<Throwable> isExpected) {
        return failure ->
                Stream.iterate(failure, Objects::nonNull, Throwable::getCause).anyMatch(isExpected);
    }
}
