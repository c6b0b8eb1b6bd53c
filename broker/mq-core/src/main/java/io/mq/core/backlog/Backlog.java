package io.mq.core.backlog;

import io.mq.batch.RecordBatch;
import io.mq.core.command.FeatureLevels;
import io.mq.core.command.group.SeekCommand;
import io.mq.core.command.group.SeekEffect;
import io.mq.core.command.queue.AdmitEarlyCommand;
import io.mq.core.command.queue.CopyMessagesCommand;
import io.mq.core.command.queue.CopyMessagesCommand.Purpose;
import io.mq.core.command.queue.CopyMessagesCommand.Source;
import io.mq.core.command.queue.LeaseCommand;
import io.mq.core.command.queue.LeaseCommand.Admission;
import io.mq.core.command.queue.LeaseCommand.Arrival;
import io.mq.core.command.queue.LeaseCommand.Granted;
import io.mq.core.command.queue.LeaseCommand.Lease;
import io.mq.core.command.queue.RedriveCommand;
import io.mq.core.command.queue.SettleCommand;
import io.mq.core.command.queue.SettleCommand.MessageSettlement;
import io.mq.core.command.queue.SettleCommand.SettlementAction;
import io.mq.core.command.transaction.TransactionParts.Ack;
import io.mq.core.command.transaction.TransactionParts.AckPart;
import io.mq.core.message.DeliveryState;
import io.mq.core.message.Packer;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Place;
import io.mq.core.message.QueueId;
import io.mq.core.message.Unpacker;
import io.mq.core.message.group.RetryPolicy;
import io.mq.core.message.topic.Expiry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The delivery state of one queue group in one partition. The backlog covers the messages that the group has read from
 * the log, which are those below offset {@link #next}, and those that it has admitted early. It keeps a {@link Slot} for each unsettled or dead message, and
 * nothing for a completed message.
 *
 * <p>Only the state machine's thread changes a backlog. Any thread may read it.
 */
public final class Backlog {
    /**
     * The page number of the head page. A checkpoint stores a backlog as numbered pages. The head page holds the
     * queue-wide state, the pages after it hold the slots, and those before it hold the {@link EarlyOffsets}.
     */
    static final long HEAD = -1;

    /** The heap size of an empty backlog, including its entries in the shard's maps and its serialized head page. */
    static final int EMPTY_HEAP_BYTES = 1700;

    /**
     * The fixed heap overhead of the hash maps in a non-empty backlog. There are up to five maps: two in
     * {@code KeyOrder} and three in {@code Slots}.
     */
    static final int MAPS_HEAP_BYTES = 5 * ShrinkingMap.HEAP_BYTES;

    private static final List<Status> UNSETTLED =
            Arrays.stream(Status.values()).filter(status -> !status.isDead()).toList();

    private final QueueId id;
    private final Slots slots;
    private final KeyOrder order;
    private final RedriveJob job;
    private final CircuitBreaker circuitBreaker = new CircuitBreaker();
    private final History history = new History();
    private final Transitions transitions;
    private final EarlyOffsets early = new EarlyOffsets();
    private final UnreadBatches unreadBatches = new UnreadBatches();

    /** The first offset that the queue has not read. */
    private long next;

    /**
     * The {@code log} and {@code start} arguments of the last call to {@link #recordsToCopy}. If the next call has the same
     * arguments, it resumes scanning at offset {@link #resumeScanOffset} instead of starting over. Both fields are only a
     * local cache, and are not replicated.
     */
    private Place lastLimit;

    private long resumeScanOffset;

    /** The number of seeks since this object was created. Not replicated. */
    private int seeks;

    /**
     * A summary of the backlog, used to plan the next lease command.
     *
     * @param allowance the number of messages that the circuit breaker allows to be leased
     * @param heldMax the limit on unsettled messages for the consumer that receives the first ready message; see
     *     {@link Granted#heldMax}
     * @param isDue whether a lease, delay or TTL may have expired, or a redrive may be ready for its next messages
     * @param early the part of the counts that was admitted early
     */
    public record BacklogSummary(
            long next,
            int ready,
            int leased,
            int blocked,
            int open,
            int allowance,
            int heldMax,
            boolean isDue,
            Early early) {
        public record Early(int ready, int blocked, int open) {
            static final Early NONE = new Early(0, 0, 0);
        }

        /** Leaves out the messages that were admitted early, which must not keep the queue from reading older ones. */
        public BacklogSummary withoutEarly() {
            return early.open == 0
                    ? this
                    : new BacklogSummary(
                            next,
                            ready - early.ready,
                            leased,
                            blocked - early.blocked,
                            open - early.open,
                            allowance,
                            heldMax,
                            isDue,
                            Early.NONE);
        }

        public boolean isCircuitOpen() {
            return allowance < Integer.MAX_VALUE;
        }
    }

    public record AckEffect(long memberId, boolean unblocksKey) {}

    private Backlog(QueueId id, Slots slots) {
        this.id = id;
        this.slots = slots;
        this.order = new KeyOrder(slots);
        this.job = new RedriveJob(slots);
        this.transitions = new Transitions(id.partition(), slots, order, circuitBreaker, history, job);
    }

    public static Backlog beginning(QueueId id, long offset) {
        Backlog backlog = new Backlog(id, new Slots());
        backlog.advanceTo(offset, DeliveryState.SKIPPED);
        return backlog;
    }

    public QueueId id() {
        return id;
    }

    // --- commands ---

    /** Sets the shard's feature level, which determines the rules for the following commands. */
    public void useLevel(int level) {
        transitions.level = level;
        if (level >= FeatureLevels.RELEASE_0_7) {
            history.startCountingSkips();
        }
    }

    /** Sets the topic's current TTL, or {@link Expiry#NEVER}. It also applies to the messages that are already here. */
    public synchronized void useTopicTtl(long millis) {
        slots.setTopicTtl(millis);
    }

    /**
     * Migrates the messages to feature level 11, which stores only their own expiry times. Messages that may have been
     * redriven still never expire.
     */
    public synchronized void separateTopicTtl(long millis) {
        boolean hasTtl = millis != Expiry.NEVER;
        slots.all().filter(slot -> !slot.isRange()).forEach(slot -> {
            MessageAttributes stored = slot.attributes();
            if (stored.expiresAt() == Expiry.NEVER && (hasTtl || stored.copy().isPresent())) {
                slots.setAttributes(slot, stored.ignoringTopicTtl());
            } else if (hasTtl && stored.expiresAt() == slot.appendedAt + millis) {
                slots.setAttributes(slot, stored.expiringAt(Expiry.NEVER));
            }
        });
    }

    /** Notes a new batch of the partition. Returns whether that has changed the backlog. */
    public synchronized boolean appended(long baseOffset, RecordBatch batch) {
        boolean isNear = baseOffset - next < UnreadBatches.DISTANCE_MAX;
        if (isNear) {
            unreadBatches.add(baseOffset, batch);
        }
        return isNear;
    }

    public synchronized List<List<Granted>> lease(LeaseCommand command) {
        if (!command.admission().assumedBatches().stream().allMatch(unreadBatches::contains)) {
            return Collections.nCopies(command.demands().size(), List.of());
        }
        admit(command.admission(), command.now());
        transitions.leaseTimes.extendAfterOutage(command.resumedAt(), command.now());
        transitions.advanceTime(command.now(), command.retries());
        return command.demands().stream()
                .map(demand -> transitions.grant(demand, command))
                .toList();
    }

    private void admit(Admission admission, long now) {
        if (admission.from() > next) {
            // Ignore these messages, because a seek has rewound the queue since they were read from the log. Adding
            // them would skip the offsets from next up to admission.from().
            return;
        }
        boolean isReread =
                admission.from() < next && UnreadableRanges.tryRemove(slots, admission.from(), admission.to());
        long position = isReread ? admission.from() : next;
        slots.setEarlyFrom(Math.max(next, admission.to()));
        for (Arrival arrival : admission.arrivals()) {
            if (arrival.end() <= position) {
                continue;
            }
            passOver(position, arrival.offset(), DeliveryState.FILTERED);
            if (arrival.isUnreadable()) {
                // Another command may have added the start of the range.
                long from = Math.max(position, arrival.offset());
                early.forEachGap(
                        from,
                        arrival.end(),
                        (start, end) ->
                                UnreadableRanges.add(slots, Arrival.unreadable(start, end, arrival.appendedAt()), now));
            } else if (!early.contains(arrival.offset())) {
                add(arrival, !isReread);
            }
            position = arrival.end();
        }
        passOver(position, admission.to(), DeliveryState.FILTERED);
        moveTo(Math.max(next, Math.max(position, admission.to())));
    }

    public synchronized boolean admitEarly(AdmitEarlyCommand command) {
        if (command.from() > next
                || !command.predecessors().stream().allMatch(this::hasRead)
                || command.bypass().filter(bypass()::isOutdated).isPresent()) {
            return false;
        }
        for (Arrival arrival : command.arrivals()) {
            if (!hasRead(arrival.offset())) {
                early.add(arrival.offset());
                add(arrival, false);
            }
        }
        command.bypass().ifPresent(part -> bypass().apply(part, command.arrivals()));
        moveTo(next);
        return true;
    }

    void add(Arrival arrival, boolean isInOrder) {
        Slot slot = new Slot(arrival.offset(), arrival.key(), arrival.appendedAt(), arrival.bytes());
        // Selectors examine messages in offset order, and out of order only those that were parked.
        slot.status = isInOrder ? Status.BLOCKED : Status.PARKED;
        order.add(slot, attributesOf(arrival));
    }

    /** Records the final state of the messages in a range that never enter the backlog. */
    void passOver(long fromInclusive, long toExclusive, DeliveryState why) {
        if (fromInclusive < toExclusive) {
            early.forEachGap(fromInclusive, toExclusive, (start, end) -> history.add(start, end, why));
        }
    }

    private void moveTo(long offset) {
        next = early.nextAbsent(offset);
        early.removeBelow(next);
        unreadBatches.readUpTo(next);
        slots.setEarlyFrom(next);
    }

    private static MessageAttributes attributesOf(Arrival arrival) {
        return arrival.ttlMillis() == 0
                ? MessageAttributes.NONE
                : MessageAttributes.expiring(arrival.appendedAt() + arrival.ttlMillis());
    }

    void advanceTo(long offset, DeliveryState why) {
        passOver(next, offset, why);
        moveTo(Math.max(next, offset));
    }

    public synchronized List<Optional<DeliveryState>> settle(SettleCommand command) {
        List<Optional<DeliveryState>> states =
                new ArrayList<>(command.settlements().size());
        for (MessageSettlement settlement : command.settlements()) {
            states.add(
                    settlement.action() == SettlementAction.CANCEL
                            ? cancel(settlement, command)
                            : transitions.settle(settlement, command.now(), command.retries()));
        }
        return states;
    }

    private Optional<DeliveryState> cancel(MessageSettlement settlement, SettleCommand command) {
        Optional<DeliveryState> state = hasReadUnderLock(settlement.offset())
                ? transitions.settle(settlement, command.now(), command.retries())
                : Optional.of(skipUnread(settlement.offset()));
        state.ifPresent(skipped -> history.countCancellation());
        return state;
    }

    private DeliveryState skipUnread(long offset) {
        passOver(offset, offset + 1, DeliveryState.SKIPPED);
        early.add(offset);
        moveTo(next);
        return DeliveryState.SKIPPED;
    }

    /**
     * Applies a redrive command and returns the number of messages left to redrive. Starting or resuming a redrive also
     * resets the circuit breaker, because the operator has presumably fixed the cause of the failures.
     */
    public synchronized int redrive(RedriveCommand command) {
        if (job.apply(command, transitions::requeue)) {
            circuitBreaker.reset();
        }
        job.take(command.now()).forEach(transitions::requeue);
        return (int) job.progress().remaining();
    }

    public synchronized boolean accepts(CopyMessagesCommand command) {
        Predicate<Source> fits = source -> fits(source, command.purpose());
        return command.purpose() == Purpose.KEEP
                ? command.sources().stream().anyMatch(fits)
                : command.sources().stream().allMatch(fits);
    }

    private boolean fits(Source source, Purpose purpose) {
        Slot slot = slots.find(source.offset());
        if (slot == null || slot.isRange()) {
            return false;
        }
        boolean isContent = slot.content(id.partition()).equals(source.content());
        return switch (purpose) {
            case DEAD_LETTER -> isContent && slot.status == Status.DEAD_LETTER_PENDING;
            case EDIT -> isContent && slot.status.isEditable();
            case KEEP -> isContent || isOriginal(slot, source);
        };
    }

    private static boolean isOriginal(Slot slot, Source source) {
        return slot.attributes().original().equals(Optional.of(source.content()));
    }

    /**
     * Called after a copy command has appended its records to the target log. Updates each copied message with the
     * location of its copy.
     *
     * @param baseOffset the offset at which the command's batch was appended
     */
    public synchronized void copied(CopyMessagesCommand command, long baseOffset) {
        long offset = baseOffset;
        for (Source source : command.sources()) {
            Place copy = new Place(command.target(), offset++);
            if (!fits(source, command.purpose())) {
                continue;
            }
            Slot slot = slots.find(source.offset());
            if (isOriginal(slot, source)) {
                slots.setAttributes(slot, slot.attributes().originalAt(copy));
                continue;
            }
            slot.bytes = source.bytes();
            switch (command.purpose()) {
                case DEAD_LETTER -> {
                    slots.change(slot, Status.DEAD_LETTERED, slot.time);
                    slots.setAttributes(slot, slot.attributes().deadLettered(copy));
                }
                case EDIT -> slots.setAttributes(slot, slot.attributes().edited(source.content(), copy));
                case KEEP -> slots.setAttributes(slot, slot.attributes().contentAt(copy));
            }
        }
    }

    /**
     * Applies a seek in the mode {@link SeekCommand.Mode#MOVE}. All messages from the offset on will be read from the log
     * anew. Earlier messages that are still unsettled are skipped. Earlier dead messages stay in the backlog.
     */
    public synchronized void seek(long offset) {
        UnreadableRanges.splitAt(slots, offset);
        slots.all()
                .filter(slot -> slot.offset >= offset || !slot.status.isDead())
                .toList()
                .forEach(slot -> transitions.end(slot, DeliveryState.SKIPPED));
        advanceTo(offset, DeliveryState.SKIPPED);
        history.forgetFrom(offset);
        seeks++;
        circuitBreaker.reset();
        early.removeBelow(Long.MAX_VALUE);
        moveTo(offset);
    }

    /** @param logStart limits the replay, because retention may have passed the offset since the seek was requested */
    public synchronized SeekEffect seek(long offset, SeekCommand.Mode mode, long logStart) {
        long replayFrom = Math.max(offset, logStart);
        SeekEffect effect = previewSeek(offset, mode, replayFrom);
        if (mode.skips()) {
            purge().skip(offset);
        }
        if (mode.replays()) {
            replay(replayFrom);
        }
        circuitBreaker.reset();
        return effect;
    }

    /**
     * Makes the messages from an offset on unread. Those that {@linkplain #staysInReplay stay} count as admitted early,
     * so the queue passes over them.
     */
    private void replay(long offset) {
        UnreadableRanges.splitAt(slots, offset);
        slots.from(offset).filter(slot -> !staysInReplay(slot)).toList().forEach(order::remove);
        early.removeFrom(offset);
        slots.from(offset).forEach(slot -> early.add(slot.offset));
        history.replayFrom(offset);
        seeks++;
        moveTo(Math.min(next, offset));
    }

    /**
     * Returns whether reading a message from the log again would undo a decision about it, or lose an edit. Any other
     * message must start anew, or it would overtake the replayed messages of its key.
     */
    private static boolean staysInReplay(Slot slot) {
        return !slot.isRange()
                && (slot.status.isParkedOrDead() || slot.attributes().copy().isPresent());
    }

    public synchronized SeekEffect previewSeek(long offset, SeekCommand.Mode mode) {
        return previewSeek(offset, mode, offset);
    }

    private SeekEffect previewSeek(long offset, SeekCommand.Mode mode, long replayFrom) {
        long before = purge().lossBySkip(offset).unread();
        SeekEffect effect = new SeekEffect(0, mode.skips() ? before : 0, mode.skips() ? 0 : before, 0, 0, 0);
        if (!mode.replays()) {
            return effect;
        }
        long read = countRead() - (replayFrom - countUnreadBelow(replayFrom));
        Slot first = slots.covering(replayFrom);
        return slots.from(first == null ? replayFrom : first.offset)
                .map(slot -> effectOfReplay(slot, replayFrom))
                .reduce(effect.plus(new SeekEffect(read, 0, 0, 0, 0, 0)), SeekEffect::plus);
    }

    /** The count of repeated messages is negative, because it takes the slot out of those that were read. */
    private static SeekEffect effectOfReplay(Slot slot, long replayFrom) {
        boolean stays = staysInReplay(slot);
        boolean isDead = slot.status.isDead();
        boolean hasBegun = slot.hold != null || slot.attempts > 0;
        return new SeekEffect(
                Math.max(slot.offset, replayFrom) - slot.end(),
                0,
                0,
                !stays && hasBegun ? 1 : 0,
                stays && !isDead ? 1 : 0,
                isDead ? 1 : 0);
    }

    public BacklogBypass bypass() {
        return new BacklogBypass(this, slots, order, early, history);
    }

    public BacklogProgress progress() {
        return new BacklogProgress(this, slots, early, transitions);
    }

    public BacklogPurge purge() {
        return new BacklogPurge(this, slots, transitions);
    }

    // --- transactions ---

    public synchronized boolean accepts(Ack ack) {
        return transitions.accepts(ack);
    }

    /** Holds messages for a transaction. All acks must be {@linkplain #accepts(Ack) acceptable}. */
    public synchronized void prepare(AckPart acks, long now) {
        acks.messages().forEach(ack -> transitions.prepare(ack, now));
    }

    /** Completes messages that are prepared, or whose acks are {@linkplain #accepts(Ack) acceptable}. */
    public synchronized void commit(AckPart acks) {
        acks.messages().forEach(ack -> transitions.commit(ack, acks.retries()));
    }

    public synchronized void rollBack(AckPart acks, long now) {
        acks.messages().forEach(ack -> transitions.rollBack(ack, now, acks.retries()));
    }

    // --- retention ---

    /**
     * Returns the offset of the first record in {@code log} that this queue still needs, or {@link Long#MAX_VALUE} if
     * it needs none. Retention must not delete that record until it has been copied.
     */
    public synchronized long firstNeeded(PartitionId log) {
        return needed(log, Long.MAX_VALUE, 0)
                .mapToLong(need -> need.place.offset())
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /**
     * Returns up to {@code max} records that must be copied before the log can be truncated to {@code start}. The
     * {@link Item#content} of each item is the location of the record to copy.
     */
    public synchronized List<Item> recordsToCopy(PartitionId log, long start, int max) {
        Place limit = new Place(log, start);
        long from = limit.equals(lastLimit) ? resumeScanOffset : 0;
        List<Item> items = recordsToCopy(log, start, max, from);
        items = items.isEmpty() && from > 0 ? recordsToCopy(log, start, max, 0) : items;
        lastLimit = limit;
        resumeScanOffset = items.isEmpty() ? 0 : items.get(0).offset();
        return items;
    }

    private List<Item> recordsToCopy(PartitionId log, long start, int max, long fromOffset) {
        return needed(log, start, fromOffset)
                .filter(need -> !isDroppedByTruncation(need.slot, log, start))
                .limit(max)
                .map(need -> itemOf(need.slot, need.place))
                .toList();
    }

    private record Need(Slot slot, Place place) {}

    private Stream<Need> needed(PartitionId log, long start, long fromOffset) {
        return slots.from(fromOffset).mapMulti((slot, needs) -> {
            Place content = slot.content(id.partition());
            if (content.isBefore(log, start) && needsRecord(slot)) {
                needs.accept(new Need(slot, content));
            }
            slot.attributes()
                    .original()
                    .filter(original -> original.isBefore(log, start))
                    .ifPresent(original -> needs.accept(new Need(slot, original)));
        });
    }

    /**
     * Returns whether the message leaves the backlog when {@code log} is truncated to {@code start}. A dead-lettered
     * message leaves when its dead letter is deleted, even if an edited copy still exists.
     */
    boolean isDroppedByTruncation(Slot slot, PartitionId log, long start) {
        return slot.status == Status.DEAD_LETTERED
                ? slot.attributes().deadLetter().orElseThrow().isBefore(log, start)
                : slot.content(id.partition()).isBefore(log, start) && !needsRecord(slot);
    }

    /**
     * Returns whether the message's record must be copied before retention deletes it. That is the case if a consumer
     * has tried to process the message, if the message is blocked by one that needs a copy, or if the record is itself
     * a copy. A dead-lettered message needs a copy only in the last case.
     */
    private boolean needsRecord(Slot slot) {
        return slot.attributes().copy().isPresent()
                || switch (slot.status) {
                    case READY -> slot.attempts > 0;
                    case BLOCKED -> slot.attempts > 0 || needsRecord(order.blocker(slot));
                    case PARKED -> !slot.isRange();
                    case LEASED, DELAYED, DEAD_LETTER_PENDING, PREPARED -> true;
                    case DEAD_LETTERED -> false;
                };
    }

    /**
     * Drops the messages that are lost when a log is truncated to {@code start}. The log may be the partition itself, a
     * side log or the dead-letter partition.
     */
    public synchronized void truncated(PartitionId log, long start) {
        if (log.equals(id.partition())) {
            UnreadableRanges.splitAt(slots, start);
        }
        slots.all()
                .filter(slot -> isDroppedByTruncation(slot, log, start))
                .toList()
                .forEach(slot ->
                        transitions.end(slot, slot.status.isDead() ? DeliveryState.DEAD : DeliveryState.REMOVED));
        if (log.equals(id.partition())) {
            advanceTo(start, DeliveryState.REMOVED);
        }
    }

    /**
     * Updates the backlog after a partition of the dead-letter topic has been deleted. Dead messages whose dead letters
     * were in that partition are dropped. Redriven messages stay in the queue. Those that took their content from a
     * deleted dead letter now use their original record in the source topic, if it still exists.
     */
    public synchronized void deadLettersDeleted(PartitionId log) {
        truncated(log, Long.MAX_VALUE);
        slots.all()
                .filter(slot -> slot.attributes()
                        .deadLetter()
                        .filter(deadLetter -> deadLetter.log().equals(log))
                        .isPresent())
                .forEach(slot -> slots.setAttributes(slot, slot.attributes().withoutDeadLetters(log)));
    }

    /** Returns the offset of the first dead letter in {@code log} that can be redriven, or {@link Long#MAX_VALUE}. */
    public synchronized long firstDeadLetter(PartitionId log) {
        return slots.from(Status.DEAD_LETTERED, 0)
                .map(slot -> slot.attributes().deadLetter().orElseThrow())
                .filter(place -> place.log().equals(log))
                .mapToLong(Place::offset)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    public synchronized void replacePlainReason(long offset, String reason) {
        Slot slot = slots.find(offset);
        if (slot != null && slot.attributes().hasPlainReason()) {
            slots.setAttributes(slot, slot.attributes().failed(slot.attributes().cause(), reason));
        }
    }

    // --- views ---

    public synchronized long next() {
        return next;
    }

    /** Returns whether the message at an offset is in the backlog, or has left it. */
    public synchronized boolean hasRead(long offset) {
        return hasReadUnderLock(offset);
    }

    /** Returns whether the message at an offset has left the backlog, so that a replay would deliver it again. */
    public synchronized boolean isFinished(long offset) {
        return hasReadUnderLock(offset) && slots.covering(offset) == null;
    }

    /** For callers that hold the lock, and ask for every message. */
    boolean hasReadUnderLock(long offset) {
        return offset < next || early.contains(offset);
    }

    /** Returns the number of messages that the queue has read or passed. */
    public synchronized long countRead() {
        return next + early.size();
    }

    public synchronized long countUnreadBelow(long offset) {
        return offset <= next ? 0 : offset - next - early.countBelow(offset);
    }

    /** Returns the offset before which all messages are done or dead. */
    public synchronized long firstUnsettled() {
        return Math.min(next, oldest().map(Item::offset).orElse(next));
    }

    /** Returns the oldest message in the backlog that is neither done nor dead. */
    public synchronized Optional<Item> oldest() {
        return UNSETTLED.stream()
                .map(slots::first)
                .filter(Objects::nonNull)
                .min(Comparator.comparingLong(slot -> slot.offset))
                .map(this::itemOf);
    }

    public synchronized BacklogSummary summary(long now, RetryPolicy retries) {
        Slot first = slots.first(Status.READY);
        int open = 0;
        int openEarly = 0;
        for (Status status : UNSETTLED) {
            open += slots.count(status);
            openEarly += slots.countEarly(status);
        }
        return new BacklogSummary(
                next,
                slots.count(Status.READY),
                slots.count(Status.LEASED),
                slots.count(Status.BLOCKED),
                open,
                circuitBreaker.allowance(retries, now),
                first == null ? Integer.MAX_VALUE : first.heldMax(retries),
                slots.mayBeDue(now) || job.allowance(now) > 0,
                new BacklogSummary.Early(slots.countEarly(Status.READY), slots.countEarly(Status.BLOCKED), openEarly));
    }

    public synchronized boolean hasKeys() {
        return order.hasKeys();
    }

    public synchronized int seeks() {
        return seeks;
    }

    public synchronized Lookahead lookahead(Admission admission) {
        return new Lookahead(this, slots, order, admission);
    }

    /** Returns the message at an offset, or the unreadable range that contains it. */
    public synchronized Optional<Item> find(long offset) {
        return Optional.ofNullable(slots.covering(offset)).map(this::itemOf);
    }

    /** Predicts the state of a message that is not in the backlog yet: ready, or blocked by one that is. */
    public synchronized Item preview(Arrival arrival) {
        OptionalLong behind = order.firstOf(arrival.key()).stream()
                .mapToLong(first -> first.offset)
                .filter(first -> first < arrival.offset())
                .findAny();
        return new Item(
                arrival.offset(),
                behind.isPresent() ? Status.BLOCKED : Status.READY,
                0,
                arrival.appendedAt(),
                0,
                Optional.empty(),
                behind,
                new Place(id.partition(), arrival.offset()),
                attributesOf(arrival),
                Math.min(attributesOf(arrival).expiresAt(), slots.topicExpiry(arrival.appendedAt())),
                arrival.isUnreadable() ? OptionalLong.of(arrival.end()) : OptionalLong.empty());
    }

    public synchronized List<Item> list(Status status, long fromOffset, int max) {
        return slots.from(status, fromOffset).limit(max).map(this::itemOf).toList();
    }

    /** Returns the messages and ranges that are parked as damaged and end after {@code fromOffset}. */
    public synchronized List<Item> damaged(long fromOffset, int max) {
        if (!slots.mayHaveDamaged()) {
            return List.of();
        }
        Slot first = slots.covering(fromOffset);
        return slots.from(Status.PARKED, first == null ? fromOffset : first.offset)
                .filter(slot -> slot.attributes().isDamaged())
                .limit(max)
                .map(this::itemOf)
                .toList();
    }

    /** Returns the messages with a consumer's failure reason that is not encrypted. */
    public synchronized List<Item> withPlainReason(int max) {
        return slots.all()
                .filter(slot -> slot.attributes().hasPlainReason())
                .limit(slots.plainReasonChars() == 0 ? 0 : max)
                .map(this::itemOf)
                .toList();
    }

    public synchronized long plainReasonChars() {
        return slots.plainReasonChars();
    }

    public synchronized List<Item> leasedUnder(Predicate<Lease> which) {
        return slots.from(Status.LEASED, 0)
                .filter(slot -> which.test(slot.hold.lease()))
                .map(this::itemOf)
                .toList();
    }

    private Item itemOf(Slot slot) {
        return itemOf(slot, slot.content(id.partition()));
    }

    private Item itemOf(Slot slot, Place content) {
        return new Item(
                slot.offset,
                slot.status,
                slot.attempts,
                slot.appendedAt,
                slot.time,
                Optional.ofNullable(slot.hold).map(Slot.Hold::lease),
                slot.status == Status.BLOCKED ? OptionalLong.of(order.blocker(slot).offset) : OptionalLong.empty(),
                content,
                slot.attributes(),
                slots.expiresAt(slot),
                slot.isRange() ? OptionalLong.of(slot.end()) : OptionalLong.empty());
    }

    /**
     * Returns the final state of a message that has left the queue, or empty if the history no longer covers it. The
     * offset must have been {@linkplain #hasRead read} and have no slot.
     */
    public synchronized Optional<DeliveryState> finalStateOf(long offset) {
        return history.finalStateOf(offset);
    }

    /** Returns what an ack would free, or empty if its lease has ended. */
    public synchronized Optional<AckEffect> preview(MessageSettlement ack) {
        return Optional.ofNullable(slots.find(ack.offset()))
                .filter(slot -> slot.status == Status.LEASED && slot.hasLease(ack.leaseId()))
                .map(slot -> new AckEffect(
                        slot.hold.lease().memberId(),
                        slot.nextOfKey != null && slot.nextOfKey.status == Status.BLOCKED));
    }

    public synchronized int heldBy(long memberId) {
        return order.heldBy(memberId);
    }

    public synchronized int count(Status status) {
        return slots.count(status);
    }

    /** Like {@link #count}, but counts each message of an unreadable range. */
    public synchronized long countMessages(Status status) {
        return slots.countMessages(status);
    }

    /** Returns the total number of messages that have left the queue in the given state. */
    public synchronized long total(DeliveryState end) {
        return history.total(end);
    }

    /** Returns the number of skipped messages, without those before the group's start. */
    public synchronized long countSkips() {
        return history.countSkips();
    }

    public synchronized long attemptsEndedByTimeLimit() {
        return transitions.leaseTimes.endedByTimeLimit();
    }

    public synchronized boolean isNewOutage(long resumedAt, long now) {
        return transitions.leaseTimes.isNewOutage(resumedAt, now);
    }

    public synchronized RedriveProgress redriveProgress() {
        return job.progress();
    }

    /** Returns this partition's share of the rate of an unfinished redrive, or 0. */
    public synchronized double redrivePerSecond() {
        return job.perSecond();
    }

    /**
     * Returns how many messages would be waiting for redrive if the messages at {@code offsets} were selected too. An
     * empty {@code Optional} stands for all dead and parked messages.
     */
    public synchronized int redriveRemainingWith(Optional<List<Long>> offsets) {
        return job.remainingWith(offsets);
    }

    public synchronized Footprint footprint() {
        int fixedBytes = EMPTY_HEAP_BYTES + (slots.isEmpty() ? 0 : MAPS_HEAP_BYTES);
        return slots.footprint()
                .plus(Footprint.of(fixedBytes
                        + order.heapBytes()
                        + early.heapBytes()
                        + unreadBatches.heapBytes()
                        + history.heapBytes()
                        + circuitBreaker.heapBytes()));
    }

    /** Runs several reads under the backlog's lock, so that they see a consistent state. */
    public synchronized <T> T withLock(Supplier<T> views) {
        return views.get();
    }

    // --- checkpoints ---

    /** Returns the pages that may have changed since the last call, by page number. A deleted page maps to empty. */
    public synchronized Map<Long, Optional<ByteBuffer>> takeChanges() {
        Map<Long, Optional<ByteBuffer>> pages = slots.takeChanges();
        early.takeChanges(pages);
        pages.put(HEAD, Optional.of(Packer.pack(out -> {
            out.add(next);
            history.pack(out);
            circuitBreaker.pack(out);
            job.pack(out);
            boolean packsBatches = !unreadBatches.isEmpty() || history.countsSkips();
            transitions.leaseTimes.pack(out, history.hasCancellations() || packsBatches);
            history.packCancellations(out, packsBatches);
            unreadBatches.pack(out, history.countsSkips());
            history.packSkips(out);
        })));
        return pages;
    }

    /** Returns the numbers of all pages that a checkpoint may contain for this backlog. */
    public synchronized List<Long> pageNumbers() {
        return Stream.concat(Stream.of(HEAD), Stream.concat(slots.pageNumbers(), early.pageNumbers()))
                .toList();
    }

    public static Backlog load(QueueId id, Map<Long, ByteBuffer> pages) {
        Slots slots = new Slots();
        pages.forEach((number, page) -> {
            if (number > HEAD) {
                slots.load(page);
            }
        });
        Backlog backlog = new Backlog(id, slots);
        Unpacker head = new Unpacker(pages.get(HEAD).duplicate());
        backlog.moveTo(head.nextLong());
        pages.forEach((number, page) -> {
            if (number < HEAD) {
                backlog.early.load(number, page);
            }
        });
        backlog.history.load(head);
        backlog.circuitBreaker.load(head);
        backlog.job.load(head);
        backlog.transitions.leaseTimes.load(head);
        backlog.history.loadCancellations(head);
        backlog.unreadBatches.load(head);
        backlog.history.loadSkips(head);
        return backlog;
    }
}
