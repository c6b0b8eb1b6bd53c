package io.mq.core.delivery;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Topic;
import io.mq.core.state.Catalog;
import io.mq.core.state.GroupOffset;
import io.mq.core.state.StateView;
import io.mq.core.storage.SegmentLog;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * All live subscriptions of a node: opens them, wires members of a group to it, and passes on what happens to topics.
 *
 * <p>Safe for use by any thread.
 */
public final class Subscriptions {

    /** Subscribers come and go: who finds no room may find some soon. */
    public static final Duration ROOM_RETRY = Duration.ofSeconds(1);

    private final StateView state;
    private final DeliveryContext context;
    private final DeliveryConfig config;
    private final MemoryAccount memory;
    private final InstantSource clock;
    private final ReaderHomes homes;
    private final ConsumerGroups groups;

    private final Map<Subscription, Live> live = new ConcurrentHashMap<>();

    /** How many of them send messages, and how many only assign: a consumer that has both here counts once towards the limit. */
    private final AtomicInteger sending = new AtomicInteger();

    private final AtomicInteger assigning = new AtomicInteger();

    /** Why no subscription is taken any more; null while they are. */
    private volatile BrokerException closedFor;

    /** Completes when all have ended after {@link #closedFor} was set. */
    private final CompletableFuture<Void> allEnded = new CompletableFuture<>();

    /**
     * What is known of an open subscription.
     *
     * @param assigned how many partitions a reader of a whole topic has been given; negative for all others
     */
    private record Live(SubscribeRequest request, int topicId, AtomicInteger assigned) {

        private static final int NOT_GROWING = Integer.MIN_VALUE;

        static Live growing(Topic topic, SubscribeRequest request) {
            return new Live(request, topic.id(), new AtomicInteger(0));
        }

        static Live notGrowing(Topic topic, SubscribeRequest request) {
            return new Live(request, topic.id(), new AtomicInteger(NOT_GROWING));
        }
    }

    public Subscriptions(
            StateView state,
            DeliveryContext context,
            DeliveryConfig config,
            MemoryAccount memory,
            GroupStarts starts,
            GroupAssigner assigner,
            ReaderHomes homes,
            InstantSource clock) {
        this.state = state;
        this.context = context;
        this.config = config;
        this.memory = memory;
        this.clock = clock;
        this.homes = homes;
        this.groups = new ConsumerGroups(
                state, this::openingCommitted, starts, assigner, config.groupsMax(), config.groupMembersMax());
    }

    /**
     * Starts sending messages to a subscriber; names in the request have been checked.
     *
     * @throws BrokerException where the topic or partition does not exist, a limit is reached, everything has been ended, or
     *     another node serves this reader
     */
    public Subscription subscribe(SubscribeRequest request, Subscriber subscriber) {
        Topic topic = admit(request);
        return request.hasGroup() ? joinGroup(topic, request, subscriber) : read(topic, request, subscriber);
    }

    /**
     * Opens a feed; names in the request have been checked.
     *
     * @param catchUp completes when this node has applied what others have
     * @throws BrokerException as {@link #subscribe} does
     */
    public Feed feed(
            SubscribeRequest asked,
            OptionalInt shard,
            Subscriber subscriber,
            Supplier<CompletableFuture<Void>> catchUp) {
        SubscribeRequest request = asked.with(new Duty.Feeding(shard));
        Topic topic = admit(request);
        CompletableFuture<Void> ended = new CompletableFuture<>();
        Subscription subscription = open(Live.notGrowing(topic, request), subscriber, () -> ended.complete(null));
        catchUp(topic, request, subscription);
        return new Feed(state, topic, request.group(), shard, subscription, ended, catchUp);
    }

    private Topic admit(SubscribeRequest request) {
        Optional<BrokerException> reason = refusal(request);
        if (reason.isPresent()) {
            throw reason.get();
        }
        Topic topic = state.requireTopic(request.topic());
        request.partition().ifPresent(partition -> Catalog.require(topic, partition));
        config.requireRoom(counter(request).get());
        boolean readsAll = !request.hasGroup()
                && request.partition().isEmpty()
                && request.duty().equals(Duty.WHOLE);
        ReaderMemory.requireRoom(memory, readsAll ? topic.partitions() : 1);
        return topic;
    }

    private AtomicInteger counter(SubscribeRequest request) {
        return request.sends() ? sending : assigning;
    }

    private Optional<BrokerException> refusal(SubscribeRequest request) {
        BrokerException forGood = closedFor;
        return forGood == null ? homes.refusal(request) : Optional.of(forGood);
    }

    private Subscription joinGroup(Topic topic, SubscribeRequest request, Subscriber subscriber) {
        // The member and its subscription know each other; the box breaks the circle.
        AtomicReference<GroupMember> member = new AtomicReference<>();
        Subscription subscription = open(
                Live.notGrowing(topic, request), subscriber, () -> groups.leave(request.group(), topic, member.get()));
        member.set(new GroupMember(
                request.consumerId(), request.client(), clock.instant(), request.start(), subscription));
        try {
            groups.join(request.group(), topic, member.get(), request.rejoin(), context.nanoTime());
        } catch (BrokerException e) {
            forget(subscription);
            throw e;
        }
        if (!live.containsKey(subscription)) {
            // It ended before it was a member, and so could not leave.
            groups.leave(request.group(), topic, member.get());
        }
        catchUp(topic, request, subscription);
        return subscription;
    }

    private Subscription read(Topic topic, SubscribeRequest request, Subscriber subscriber) {
        Live reader = request.partition().isEmpty() ? Live.growing(topic, request) : Live.notGrowing(topic, request);
        Subscription subscription = open(reader, subscriber, () -> {});
        request.partition().ifPresent(partition -> assign(subscription, topic, partition, request.start()));
        grow(subscription, reader, topic);
        catchUp(topic, request, subscription);
        return subscription;
    }

    private Subscription open(Live reader, Subscriber subscriber, Runnable onEnded) {
        Subscription[] opened = new Subscription[1];
        opened[0] = new Subscription(subscriber, context, new ReaderMemory(memory), () -> {
            onEnded.run();
            forget(opened[0]);
        });
        counter(reader.request).incrementAndGet();
        live.put(opened[0], reader);
        return opened[0];
    }

    private void forget(Subscription subscription) {
        Live forgotten = live.remove(subscription);
        if (forgotten != null) {
            counter(forgotten.request).decrementAndGet();
        }
        completeIfAllEnded();
    }

    /** Everything may have been ended, and the topic may have grown or gone, before the subscription was there to be told. */
    private void catchUp(Topic topic, SubscribeRequest request, Subscription subscription) {
        Optional<Topic> now = state.topic(topic.id());
        Optional<BrokerException> reason = refusal(request);
        if (reason.isPresent()) {
            subscription.endLater(reason.get());
        } else if (now.isEmpty()) {
            subscription.endLater(BrokerException.topicDeleted(topic.name()));
        } else if (now.get().partitions() > topic.partitions()) {
            topicChanged(now.get());
        }
    }

    /** Gives a reader of the whole topic the partitions that it does not have yet. */
    private void grow(Subscription subscription, Live reader, Topic topic) {
        int from =
                reader.assigned.getAndAccumulate(topic.partitions(), (had, has) -> had < 0 ? had : Math.max(had, has));
        for (int partition = from; from >= 0 && partition < topic.partitions(); partition++) {
            // A partition that came later is read from its beginning: all of it arrived after the reader.
            assign(subscription, topic, partition, from == 0 ? reader.request.start() : StartPosition.EARLIEST);
        }
    }

    private void assign(Subscription subscription, Topic topic, int partition, StartPosition start) {
        PartitionId id = topic.partition(partition);
        // What arrives before the subscription runs has arrived for it.
        long end = state.log(id).map(SegmentLog::end).orElse(0L);
        subscription.assign(() -> {
            Optional<SegmentLog> log = state.log(id);
            if (log.isEmpty()) {
                return null;
            }
            long offset = Math.min(start.resolve(log.get()), end);
            return new PartitionReader(state, "", topic, id, 0, log.get(), offset, new DeliveryAttempts());
        });
    }

    private Subscription.ReaderFactory openingCommitted(
            Topic topic, PartitionId partition, String group, DeliveryAttempts attempts, long generation) {
        return () -> {
            Optional<SegmentLog> log = state.log(partition);
            if (log.isEmpty()) {
                return null;
            }
            long start = log.get().start();
            long committed =
                    state.offset(group, partition).map(GroupOffset::offset).orElse(start);
            return new PartitionReader(
                    state, group, topic, partition, generation, log.get(), Math.max(committed, start), attempts);
        };
    }

    /** A topic has more partitions or another configuration. */
    public void topicChanged(Topic topic) {
        groups.topicChanged(topic);
        live.forEach((subscription, reader) -> {
            if (reader.topicId == topic.id()) {
                grow(subscription, reader, topic);
            }
        });
    }

    public void topicDeleted(Topic topic) {
        groups.topicDeleted(topic);
        endReaders(topic, BrokerException.topicDeleted(topic.name()));
    }

    /** The topic has gone from this node, for good or for the moment. */
    public void endReaders(Topic topic, BrokerException reason) {
        live.forEach((subscription, reader) -> {
            if (reader.topicId == topic.id()) {
                subscription.endLater(reason);
            }
        });
    }

    /** A partition has records that its readers have not seen. */
    public void advanced(PartitionId partition) {
        context.waiters().wake(partition);
    }

    /** A seek has moved a group: its members go on from there. */
    public void groupMoved(String group, PartitionId partition, long offset) {
        long end = state.log(partition).map(SegmentLog::end).orElse(0L);
        groups.moved(group, partition, offset, end);
    }

    /** All that a group has committed is forgotten, and with it how it came to be. */
    public void groupDeleted(String group) {
        groups.forget(group);
    }

    /**
     * Refuses a commit that belongs to what was delivered before a seek, which it would undo.
     *
     * @throws BrokerException {@link Reason#COMMIT_FENCED}
     */
    public void requireNotFenced(String group, PartitionId partition, long offset) {
        groups.requireNotFenced(group, partition, offset);
    }

    /**
     * Refuses a commit of who is no longer the partition's owner, or was it before a seek.
     *
     * @throws BrokerException {@link Reason#COMMIT_FENCED}
     */
    public void requireCurrent(String group, PartitionId partition, long generation) {
        groups.requireCurrent(group, partition, generation);
    }

    /** Ends group members that take no messages, as configured; to be called regularly. */
    public void endStalled() {
        live.forEach((subscription, reader) -> {
            if (reader.request.hasGroup()
                    && reader.request.sends()
                    && subscription.stalledNanos() > config.stallTimeout().toNanos()) {
                subscription.endLater(stalled(reader.request.consumerId()));
            }
        });
    }

    private BrokerException stalled(String consumerId) {
        return BrokerException.of(
                Reason.SUBSCRIBER_STALLED,
                "consumer '%s' has taken no message for %s while some were waiting; subscribe again when it can, or raise mq.delivery.stall-timeout"
                        .formatted(consumerId, config.stallTimeout()),
                Map.of("consumer_id", consumerId));
    }

    /** Hands out the partitions of members that have not followed their group to this node; to be called regularly. */
    public void endWaits() {
        groups.endWaits(context.nanoTime());
    }

    /** Some node has begun a generation of a partition in a group. */
    public void assigned(String group, PartitionId partition) {
        groups.generationBegun(group, partition);
    }

    /** Ends everything, with this reason, and takes nothing new. */
    public void endAll(BrokerException reason) {
        closedFor = reason;
        live.keySet().forEach(subscription -> subscription.endLater(reason));
        completeIfAllEnded();
    }

    /** Ends those that other nodes serve now; to be called when that may have changed. */
    public void endElsewhere() {
        live.forEach((subscription, reader) -> homes.refusal(reader.request).ifPresent(subscription::endLater));
    }

    /** Completes when {@link #endAll} has told the last subscriber. */
    public CompletableFuture<Void> allEnded() {
        return allEnded.copy();
    }

    private void completeIfAllEnded() {
        if (closedFor != null && live.isEmpty()) {
            allEnded.complete(null);
        }
    }

    public boolean hasMembers(String group) {
        return groups.hasMembers(group);
    }

    /** The names of all groups that have members now. */
    public Set<String> groupsWithMembers() {
        return groups.names();
    }

    public List<MemberDescription> members(String group) {
        return groups.describe(group);
    }

    /** How many subscriptions are sent messages by this node. */
    public int count() {
        return sending.get();
    }
}
