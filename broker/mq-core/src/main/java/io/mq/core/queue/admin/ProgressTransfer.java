package io.mq.core.queue.admin;

import io.mq.core.backlog.BacklogProgress.Finished;
import io.mq.core.backlog.Cause;
import io.mq.core.backlog.Item;
import io.mq.core.command.FeatureLevels;
import io.mq.core.command.queue.LeaseCommand.Arrival;
import io.mq.core.command.queue.RestoreQueueCommand;
import io.mq.core.command.queue.RestoreQueueCommand.Failed;
import io.mq.core.command.queue.RestoreQueueCommand.Failure;
import io.mq.core.command.queue.RestoreQueueCommand.OffsetRange;
import io.mq.core.command.queue.RestoreQueueCommand.State;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.Bounds;
import io.mq.core.message.Packer;
import io.mq.core.message.Place;
import io.mq.core.message.QueueId;
import io.mq.core.message.Sha256;
import io.mq.core.message.topic.Topic;
import io.mq.core.queue.context.QueueContext;
import io.mq.core.queue.context.StateMemory;
import io.mq.core.queue.context.StoredRecords.Stored;
import io.mq.core.state.topic.Catalog;
import io.mq.core.storage.SegmentLog;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Reads and restores a queue group's progress in a topic, so that a backup can carry it to another topic.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class ProgressTransfer {

    /** The state machine visits each finished offset, and should be busy with one command only for milliseconds. */
    private static final int FINISHED_MAX = 100_000;

    /** As for the reason in a settlement. */
    private static final int REASON_CHARS_MAX = 1000;

    private static final Instant TIME_MAX = Instant.parse("9999-12-31T00:00:00Z");

    private final QueueContext context;
    private final String topicName;
    private final String group;

    /** @param time the end of the delay, or the time when the message was parked or became dead */
    public record FailedMessage(
            long offset, State state, int attempts, Optional<Cause> cause, String reason, Instant time) {
        public FailedMessage {
            if (state == State.DEAD ? cause.isEmpty() : state == State.DELAYED && cause.isPresent()) {
                throw Bounds.invalid("cause", "is required for a dead message, and not allowed for a delayed one");
            }
            if (time.isBefore(Instant.EPOCH) || time.isAfter(TIME_MAX)) {
                throw Bounds.invalid("time", "must be between the years 1970 and 9999");
            }
            if (reason.equals(Item.DAMAGED_REASON)) {
                throw Bounds.invalid("reason", "is reserved for the broker; change its text");
            }
        }
    }

    ProgressTransfer(QueueContext context, String topicName, String group) {
        this.context = context;
        this.topicName = topicName;
        this.group = group;
    }

    public CompletableFuture<Finished> finished(int partition, long fromInclusive) {
        return context.upToDate(group, topicName)
                .thenCompose(topic -> context.query(() -> context.state()
                        .backlog(group, topic, Catalog.require(topic, partition).partition())
                        .map(backlog -> backlog.progress().finished(fromInclusive))
                        .orElse(Finished.NONE)));
    }

    /** Submits a {@link RestoreQueueCommand}, and returns the number of messages changed. Safe to repeat. */
    public CompletableFuture<Integer> restore(int partition, List<FailedMessage> failed, List<OffsetRange> finished) {
        Bounds.require("failed", failed.size(), 0, QueueContext.MESSAGES_MAX);
        Bounds.require("finished", finished.size(), 0, QueueContext.MESSAGES_MAX);
        long offsetsLeft = FINISHED_MAX;
        for (OffsetRange range : finished) {
            if (range.start() < 0 || range.end() < range.start() || range.end() - range.start() > offsetsLeft) {
                throw Bounds.invalid(
                        "finished",
                        "must be ranges with at most %d offsets in all; divide the request".formatted(FINISHED_MAX));
            }
            offsetsLeft -= range.end() - range.start();
        }
        context.memory().requireMemoryToEdit();
        String what = "finished messages of topic '%s' from group '%s'".formatted(topicName, group);
        return context.host()
                .requireLevel(FeatureLevels.RELEASE_0_7)
                .thenCompose(upgraded -> context.upToDate(group, topicName))
                .thenCompose(topic -> context.host()
                        .deletions()
                        .submitRequested(
                                what,
                                () -> submit(
                                        topic,
                                        new QueueId(group, Catalog.require(topic, partition)),
                                        failed,
                                        finished)));
    }

    private CompletableFuture<Integer> submit(
            Topic topic, QueueId queue, List<FailedMessage> failed, List<OffsetRange> finished) {
        List<String> reasons = failed.stream()
                .map(each ->
                        context.host().storableReason(topic, queue, Packer.asStored(each.reason(), REASON_CHARS_MAX)))
                .toList();
        StateMemory.Claim claim = context.memory().claim();
        List<Failure> failures = IntStream.range(0, failed.size())
                .mapToObj(i -> failureOf(failed.get(i), reasons.get(i), claim))
                .toList();
        return context.query(() -> IntStream.range(0, failed.size())
                        .mapToObj(i ->
                                new Failed(arrivalOf(topic, queue, failed.get(i).offset()), failures.get(i)))
                        .toList())
                .thenCompose(read ->
                        context.submit(topic, queue, new RestoreQueueCommand(queue, context.now(), read, finished)))
                .whenComplete((changed, failure) -> claim.close());
    }

    private static Failure failureOf(FailedMessage message, String reason, StateMemory.Claim claim) {
        return new Failure(
                message.state(),
                message.attempts(),
                message.cause().map(Cause::name),
                claim.tryAddReason(reason, message.state() == State.DELAYED) ? reason : "",
                message.time().toEpochMilli());
    }

    private Arrival arrivalOf(Topic topic, QueueId queue, long offset) {
        SegmentLog log = context.state().requireLog(topic, queue.partition());
        Stored stored = Optional.of(new Place(queue.partition(), offset))
                .filter(place -> log.start() <= offset && offset < log.end())
                .flatMap(place -> context.records().peek(place).orEmpty())
                .orElseThrow(() -> BrokerException.of(
                        Reason.MESSAGE_NOT_FOUND,
                        "partition %d of topic '%s' has no message at offset %d; publish the messages first"
                                .formatted(queue.partition().partition(), topicName, offset)));
        return context.intake().arrival(topic, offset, stored, Sha256.newDigest());
    }
}
