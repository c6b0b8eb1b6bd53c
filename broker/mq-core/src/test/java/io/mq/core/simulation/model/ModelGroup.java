package io.mq.core.simulation.model;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A log group or queue group of one topic, and the messages that mq still owes it. */
public final class ModelGroup {
    private static final long NEVER = Long.MAX_VALUE;

    /** @param parksFailures whether a message is parked instead of dead-lettered after its last attempt */
    public record Options(boolean isQueue, boolean isFiltered, int attemptsMax, boolean parksFailures) {}

    private static final class Status {
        private int deliveries;
        private boolean mayBeDropped;
        private boolean mayBeDroppedBeforeSeek;
        private boolean mayBeRejected;

        /** Whether the queue may hold a damaged copy, which a replay does not replace. */
        private boolean mayHaveLostCopy;

        /** Whether the message may have stayed in the queue in a replay or restore, ahead of the earlier ones of its key. */
        private boolean mayHaveStayed;

        /** When an ack or commit was confirmed. */
        private long doneStamp = NEVER;

        /** Since when the message must survive retention. */
        private long keptStamp = NEVER;

        /** When a reject was confirmed, unless a later operation may have withdrawn the dead letter. */
        private long deadStamp = NEVER;
    }

    private final String name;
    private final ModelTopic topic;
    private final Options options;
    private final Map<ModelMessage, Status> statuses = new HashMap<>();
    /** For each message that mq has listed as blocked, the delivered message that blocks it. */
    private final Map<ModelMessage, ModelMessage> blockers = new HashMap<>();

    /** The receive calls that failed, each of which may have used an attempt of any message. */
    private int failedReceives;

    /** The most messages that one call may lease, under the group's pause and limits. */
    private int leasesMax = Integer.MAX_VALUE;

    private int seeks;

    public ModelGroup(String name, ModelTopic topic, Options options) {
        this.name = name;
        this.topic = topic;
        this.options = options;
    }

    private Status status(ModelMessage message) {
        return statuses.computeIfAbsent(message, any -> new Status());
    }

    public void delivered(ModelMessage message) {
        Status status = status(message);
        Violation.require(leasesMax > 0, "a paused group got a message", message);
        Violation.require(accepts(message), "a filtered message was delivered", message);
        Violation.require(
                status.doneStamp == NEVER || message.mayBeDuplicated, "a settled message was delivered", message);
        status.deliveries++;
        if (options.isQueue) {
            status.keptStamp = Math.min(status.keptStamp, topic.clock.stamp());
        }
    }

    /** Checks that a message does not overtake one with its key, except for those of the same response. */
    public void checkKeyOrder(ModelMessage message, List<ModelMessage> response) {
        unfinishedBefore(message)
                .filter(earlier -> !status(message).mayHaveStayed)
                .forEach(earlier -> Violation.require(
                        response.contains(earlier) || earlier.mayBeDamaged,
                        "a key is out of order",
                        message + " before " + earlier));
    }

    private Stream<ModelMessage> unfinishedBefore(ModelMessage message) {
        return message.content.key().isEmpty()
                ? Stream.empty()
                : topic.messages()
                        .filter(earlier -> earlier.precedes(message) && isOwed(earlier) && !mayBeDead(earlier));
    }

    public void listedAsBlocked(ModelMessage message) {
        unfinishedBefore(message)
                .filter(earlier -> status(earlier).keptStamp != NEVER)
                .findFirst()
                .ifPresent(blocker -> blockers.put(message, blocker));
    }

    /** A message survives retention if it is blocked by one that does. */
    void startsAt(int partition, long start) {
        blockers.values().removeIf(blocker -> mayHaveFinished(blocker) || blocker.mayBeDamaged);
        for (ModelMessage blocked : blockers.keySet()) {
            if (blocked.partition == partition && blocked.offset < start) {
                status(blocked).keptStamp = Math.min(status(blocked).keptStamp, topic.clock.stamp());
            }
        }
    }

    /** A rollback uses an attempt, even if the expiry of the same lease has already used one. */
    public void mayRollBack(ModelMessage message) {
        status(message).deliveries++;
    }

    public void limitLeases(int max) {
        leasesMax = max;
    }

    public int leasesMax() {
        return leasesMax;
    }

    public void receiveFailed() {
        failedReceives++;
    }

    /** Records an ack or commit that was not refused. */
    public void acked(ModelMessage message, boolean isConfirmed) {
        mayHaveDropped(message);
        if (isConfirmed) {
            status(message).doneStamp = topic.clock.stamp();
        }
    }

    public void rejected(ModelMessage message, boolean isConfirmed) {
        status(message).mayBeRejected = true;
        status(message).deadStamp = isConfirmed ? topic.clock.stamp() : NEVER;
    }

    /** A released message counts as never delivered, so retention may delete it. */
    public void released(ModelMessage message) {
        blockers.values().removeIf(message::equals);
        status(message).keptStamp = NEVER;
    }

    /** A redrive may take a message back before its dead letter is written. */
    public void redriven() {
        statuses.values().forEach(status -> status.deadStamp = NEVER);
    }

    public void mayHaveDropped(ModelMessage message) {
        status(message).mayBeDropped = true;
    }

    public void purged() {
        topic.applyRules();
        topic.messages().filter(message -> message.mayBeAppended).forEach(this::mayHaveDropped);
    }

    /** Records a confirmed seek of a log group to the oldest message. */
    public void rewound() {
        seeks++;
        topic.applyRules();
        rollBack(0);
        for (Status status : statuses.values()) {
            status.mayBeDroppedBeforeSeek = status.mayBeDropped;
            status.mayBeDropped = false;
        }
    }

    /** Records a queue's confirmed replay from an offset within bounds. The group is still owed what lies before it. */
    public void replayed(int partition, long fromMin, long fromMax) {
        seeks++;
        topic.applyRules();
        blockers.keySet().removeIf(blocked -> blocked.partition == partition);
        topic.messagesOf(partition)
                .filter(message -> message.offset == ModelMessage.NO_OFFSET || message.offset >= fromMin)
                .forEach(message -> replayed(message, message.offset >= fromMax));
    }

    private void replayed(ModelMessage message, boolean isCertain) {
        Status status = status(message);
        status.mayHaveStayed = status.mayHaveStayed
                || (status.doneStamp == NEVER
                        && (status.deliveries + failedReceives > 0 || message.mayBeDeleted || message.mayBeDamaged));
        status.doneStamp = NEVER;
        status.keptStamp = NEVER;
        status.deadStamp = status.mayBeDropped ? NEVER : status.deadStamp;
        status.mayBeDroppedBeforeSeek |= status.mayBeDropped;
        status.mayBeDropped &= !isCertain || status.mayHaveLostCopy;
    }

    public int seeks() {
        return seeks;
    }

    void rollBack(long stamp) {
        blockers.clear();
        for (Status status : statuses.values()) {
            status.mayBeDropped |= status.mayBeDroppedBeforeSeek;
            status.doneStamp = status.doneStamp < stamp ? status.doneStamp : NEVER;
            status.keptStamp = status.keptStamp < stamp ? status.keptStamp : NEVER;
            status.deadStamp = status.deadStamp < stamp ? status.deadStamp : NEVER;
        }
    }

    /** Such a dead letter has not waited for the earlier messages of its key, so its redrive can overtake them. */
    public void mayHaveRestoredAsDead(ModelMessage message) {
        rejected(message, false);
        status(message).mayHaveStayed = true;
    }

    /** Records that dead letters were deleted or damaged. */
    public void mayHaveLostDeadLetters() {
        topic.messages().filter(this::mayBeDead).forEach(this::mayHaveLostCopy);
    }

    /** Records damage to the side log that has a partition's edited messages and those kept beyond retention. */
    public void mayHaveLostCopies(int partition) {
        topic.messagesOf(partition)
                .filter(message -> message.mayBeDeleted || status(message).deliveries + failedReceives > 0)
                .forEach(this::mayHaveLostCopy);
    }

    private void mayHaveLostCopy(ModelMessage message) {
        mayHaveDropped(message);
        status(message).mayHaveLostCopy = true;
    }

    private boolean mayBeDead(ModelMessage message) {
        Status status = status(message);
        return status.mayBeRejected
                || (options.isQueue
                        && !options.parksFailures
                        && status.deliveries + failedReceives >= options.attemptsMax);
    }

    private boolean accepts(ModelMessage message) {
        return !options.isFiltered || message.content.isRed();
    }

    private boolean mayBeSkipped(ModelMessage message) {
        return !accepts(message)
                || message.mayBeExpired
                || message.mayBeCompacted
                || message.mayBeDestroyed
                || status(message).mayBeDropped;
    }

    boolean mayHaveFinished(ModelMessage message) {
        return mayBeSkipped(message) || mayBeDead(message);
    }

    /** Returns the messages that the group must still be able to get, if need be by a redrive. */
    public List<ModelMessage> owed() {
        return topic.messages().filter(this::isOwed).toList();
    }

    public boolean isOwed(ModelMessage message) {
        return message.presence == ModelMessage.Presence.ACKNOWLEDGED
                && !mayBeSkipped(message)
                && (!message.mayBeDeleted || status(message).keptStamp != NEVER);
    }

    /** Returns the messages that must reach the dead-letter topic. */
    public List<ModelMessage> deadLetters() {
        return owed().stream()
                .filter(message -> status(message).deadStamp != NEVER)
                .toList();
    }

    public String name() {
        return name;
    }

    public ModelTopic topic() {
        return topic;
    }

    public Options options() {
        return options;
    }

    public boolean isQueue() {
        return options.isQueue;
    }

    @Override
    public String toString() {
        return name + " of " + topic;
    }
}
