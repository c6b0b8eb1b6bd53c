package io.mq.core.queue.context;

import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.BacklogSummary;
import io.mq.core.backlog.Status;
import io.mq.core.message.QueueId;
import io.mq.core.message.topic.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Builds the human-readable texts that say why a queue has paused a partition and how to resume it. */
public final class PartitionStalls {
    private static final String MEMORY =
            "the unsettled and dead messages of this node's queues have reached mq.queues.state-bytes-max";

    /**
     * The maximum number of pause descriptions per group and topic. Without a limit, the descriptions could use much
     * heap in the broker's overview, because a memory shortage pauses every partition of every group.
     */
    private static final int NAMED_MAX = 16;

    private PartitionStalls() {}

    /** Shortens a long list of pause descriptions to the first few, plus a count of the rest. */
    public static List<String> abridged(Topic topic, List<String> pauses) {
        if (pauses.size() <= NAMED_MAX) {
            return pauses;
        }
        List<String> named = new ArrayList<>(pauses.subList(0, NAMED_MAX - 1));
        named.add("%d more partitions of topic '%s' are paused".formatted(pauses.size() - named.size(), topic.name()));
        return List.copyOf(named);
    }

    public static Optional<String> of(QueueContext context, Topic topic, Backlog backlog) {
        QueueId queue = backlog.id();
        BacklogSummary summary = backlog.summary(
                context.now(), context.state().settings(queue.group()).retries());
        if (summary.isCircuitOpen()) {
            return Optional.of(circuitOpen(topic, queue));
        }
        return why(context, backlog, summary).map(why -> paused(topic, queue, why));
    }

    private static Optional<String> why(QueueContext context, Backlog backlog, BacklogSummary summary) {
        long unread = context.intake().unread(backlog.id(), summary.next());
        if (summary.ready() + unread > 0 && !context.memory().mayLease(summary)) {
            return Optional.of(MEMORY
                    + "; the partition resumes when its %d leased messages are settled".formatted(summary.leased()));
        }
        if (unread == 0 || (summary.ready() > 0 && !context.intake().isSearching(backlog.id()))) {
            return Optional.empty();
        }
        Intake intake = context.intake();
        if (summary.withoutEarly().blocked() >= intake.blockedMax(summary)) {
            return whyNoBypass(context, backlog, summary);
        }
        if (summary.ready() > 0 && intake.searchCapacity(summary, intake.unread(backlog.id(), summary.next())) == 0) {
            return Optional.of(unwanted(summary, unread));
        }
        return context.memory().isShort() && context.intake().capacity(backlog.id(), summary) == 0
                ? Optional.of(MEMORY + "; settle, redrive or skip some messages, or raise the limit")
                : Optional.empty();
    }

    private static String unwanted(BacklogSummary summary, long unread) {
        String limit = summary.ready() >= Intake.UNWANTED_MAX
                ? "at " + Intake.UNWANTED_MAX
                : "because this node's queues use half of mq.queues.state-bytes-max";
        return "a consumer's selector matches none of the %d ready messages, and reading stops %s, so the next %d wait even if they match; consume or skip the ready messages"
                .formatted(summary.ready(), limit, unread);
    }

    private static Optional<String> whyNoBypass(QueueContext context, Backlog backlog, BacklogSummary summary) {
        Intake intake = context.intake();
        Intake.Bypassed bypassed = intake.bypassed(backlog);
        long unread = intake.unread(backlog.id(), Math.max(summary.next(), bypassed.frontier()));
        if (unread == 0) {
            return Optional.empty();
        }
        if (bypassed.isFull() || context.memory().isShort()) {
            return Optional.of(blocked(backlog, summary, unread, "a higher mq.queues.state-bytes-max"));
        }
        return summary.ready() > 0 && intake.bypassCapacity(backlog.id(), summary) <= 0
                ? Optional.of(blocked(
                        backlog, summary, unread, "a consumer for the %d ready messages".formatted(summary.ready())))
                : Optional.empty();
    }

    private static String blocked(Backlog backlog, BacklogSummary summary, long unread, String need) {
        String advice = backlog.count(Status.PARKED) + backlog.count(Status.DELAYED) == 0
                ? "settle the leased messages that block them, or spread the messages over more keys"
                : "free, redrive or skip the parked and delayed messages";
        return "%d messages are blocked by earlier messages with the same key, and reading past them needs %s, so the next %d wait regardless of their keys; %s"
                .formatted(summary.blocked(), need, unread, advice);
    }

    public static String circuitOpen(Topic topic, QueueId queue) {
        return paused(
                topic,
                queue,
                "the circuit breaker is open because most recent messages were rejected or ran out of attempts (mq dead-letters reasons). One message is tried every 10 s; fix the consumer, or reset the circuit breaker by starting or resuming a redrive (mq dead-letters redrive)");
    }

    private static String paused(Topic topic, QueueId queue, String why) {
        return "partition " + queue.partition().partition() + " of topic '" + topic.name() + "' is paused: " + why;
    }
}
