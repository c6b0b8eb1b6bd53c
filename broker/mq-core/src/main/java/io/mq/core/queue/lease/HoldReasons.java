package io.mq.core.queue.lease;

import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.BacklogSummary;
import io.mq.core.message.topic.Topic;
import io.mq.core.queue.context.PartitionStalls;
import io.mq.core.queue.context.QueueContext;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Says why a group holds messages back from its workers. Workers log each change, so the texts have no counts or
 * partition numbers, and rate and concurrency limits, which come and go with every job, have none.
 */
final class HoldReasons {
    /** In order of precedence. */
    private enum Hold {
        CIRCUIT_BREAKER(
                "its circuit breaker is open because most recent messages were rejected or ran out of attempts, so one message is tried every 10 s; fix the handler, or reset the breaker with 'mq dead-letters redrive'"),
        SHARD("its shard cannot commit; see 'mq cluster status'"),
        MEMORY(
                "the queues have used up mq.queues.state-bytes-max; settle, redrive or skip messages, or raise the limit"),
        BACKLOG("too many of its messages are blocked by their keys or match no selector; see 'mq group describe'");

        private final String text;

        Hold(String text) {
            this.text = text;
        }
    }

    private HoldReasons() {}

    /** Returns the empty string if nothing is held back. */
    static String of(QueueContext context, String group, Topic topic) {
        return context.findPause(group)
                .map(pause -> "the group is %s; resume it with 'mq group resume %s'".formatted(pause.describe(), group))
                .or(() -> IntStream.range(0, topic.partitions())
                        .mapToObj(partition -> context.state()
                                .storedBacklog(group, topic, partition)
                                .flatMap(backlog -> find(context, topic, backlog)))
                        .flatMap(Optional::stream)
                        .min(Comparator.naturalOrder())
                        .map(hold -> "a partition of topic '%s' is paused: %s".formatted(topic.name(), hold.text)))
                .orElse("");
    }

    private static Optional<Hold> find(QueueContext context, Topic topic, Backlog backlog) {
        if (context.host().isStuck(topic, backlog.id().partition().partition())) {
            return Optional.of(Hold.SHARD);
        }
        if (PartitionStalls.of(context, topic, backlog).isEmpty()) {
            return Optional.empty();
        }
        BacklogSummary summary = context.summaryOf(backlog);
        if (summary.isCircuitOpen()) {
            return Optional.of(Hold.CIRCUIT_BREAKER);
        }
        if (context.memory().isShort()) {
            return Optional.of(Hold.MEMORY);
        }
        // A partition that is working through a busy key pauses and resumes all the time.
        return summary.leased() == 0 ? Optional.of(Hold.BACKLOG) : Optional.empty();
    }
}
