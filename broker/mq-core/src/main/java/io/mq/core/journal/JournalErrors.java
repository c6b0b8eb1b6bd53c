package io.mq.core.journal;

import io.mq.core.command.FeatureLevels;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.time.Duration;

/** Creates the exceptions with which a journal fails commands. */
public final class JournalErrors {

    private static final Duration DISK_FULL_RETRY = Duration.ofSeconds(1);
    private static final Duration QUEUE_FULL_RETRY = Duration.ofMillis(100);

    private JournalErrors() {}

    static BrokerException tooLarge(int bytes, int bytesMax) {
        return BrokerException.of(
                Reason.MESSAGE_TOO_LARGE,
                "a command of %d bytes does not fit a journal file, which holds at most %d; raise mq.journal.file-bytes"
                        .formatted(bytes, bytesMax));
    }

    public static BrokerException tooNew(int level) {
        return BrokerException.of(
                Reason.UPGRADE_UNFINISHED,
                "this needs feature level %d, which older versions of mq do not support: run the current version on all nodes, then run 'mq cluster upgrade'"
                        .formatted(level));
    }

    /**
     * Returns the error for a command that needs more than a replica's level. Below the oldest written level, the replica is
     * about to be raised or is installing a Raft snapshot, so the caller must retry.
     */
    public static BrokerException belowLevel(int level, int required) {
        return level < FeatureLevels.OLDEST_WRITTEN
                ? BrokerException.notLeading("this node's replica of the shard is not up to date yet; retry")
                : tooNew(required);
    }

    static BrokerException busy(long queuedBytes) {
        return BrokerException.of(
                        Reason.BROKER_BUSY,
                        "%d bytes are already waiting for the disk; send less at a time or wait".formatted(queuedBytes))
                .retryAfter(QUEUE_FULL_RETRY);
    }

    static BrokerException diskFull() {
        return BrokerException.of(Reason.DISK_FULL, "the disk has no room for another journal file; free some space")
                .retryAfter(DISK_FULL_RETRY);
    }

    static BrokerException shuttingDown() {
        return BrokerException.shuttingDown("use another node, or retry after the restart");
    }

    static BrokerException failed(Throwable cause) {
        return BrokerException.caused(
                Reason.JOURNAL_FAILED,
                "the journal failed (%s); this node accepts no writes until mq is restarted".formatted(cause),
                cause);
    }

    static BrokerException outcomeUnknown(Throwable cause) {
        return BrokerException.caused(
                Reason.OUTCOME_UNKNOWN,
                "the request may or may not have been committed (%s); retry it. To avoid duplicates, a producer must keep its sequence number"
                        .formatted(cause == null || cause.getMessage() == null ? cause : cause.getMessage()),
                cause);
    }
}
