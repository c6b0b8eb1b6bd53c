package io.mq.core.queue;

import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.Backlog.Outlook;
import io.mq.core.backlog.Status;
import io.mq.core.message.QueueId;
import io.mq.core.message.Topic;
import java.util.Optional;

/** Why a queue hands out nothing new of a partition, and what helps, for people. */
final class Pauses {
    private Pauses() {}

    static Optional<String> of(QueueContext context, Topic topic, Backlog backlog) {
        QueueId queue = backlog.id();
        Outlook outlook = backlog.outlook(
                context.now(), context.state().settings(queue.group()).retries());
        if (outlook.isBraked()) {
            return Optional.of(brake(topic, queue));
        }
        if (outlook.ready() > 0
                || context.intake().room(queue, outlook) > 0
                || context.intake().unread(queue, outlook.next()) == 0) {
            return Optional.empty();
        }
        if (outlook.blocked() < Intake.BLOCKED_MAX) {
            return Optional.of(
                    paused(
                            topic,
                            queue,
                            "the queues of this node have too many unsettled and dead messages; settle, redrive or skip some, or raise mq.queues.state-bytes-max"));
        }
        // Keys that are being worked on hold nothing back for long.
        return backlog.count(Status.PARKED) + backlog.count(Status.DELAYED) == 0
                ? Optional.empty()
                : Optional.of(paused(
                        topic,
                        queue,
                        "%d messages wait behind others of their keys; free, redrive or skip the parked and delayed ones"
                                .formatted(outlook.blocked())));
    }

    static String brake(Topic topic, QueueId queue) {
        return paused(
                topic,
                queue,
                "the brake is on, since most of its recent keys have failed for good. One message is tried every 10 s; mend the consumer, or release the brake by starting or resuming a redrive");
    }

    private static String paused(Topic topic, QueueId queue, String why) {
        return "partition %d of topic '%s' is paused: %s"
                .formatted(queue.partition().partition(), topic.name(), why);
    }
}
