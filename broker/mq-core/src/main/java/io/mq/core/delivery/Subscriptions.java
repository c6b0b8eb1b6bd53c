package io.mq.core.delivery;

import io.mq.core.capacity.Capacity;
import io.mq.core.capacity.Holder;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import io.mq.core.read.ReadResult;
import io.mq.core.state.StateView;
import io.mq.core.state.group.GroupOffset;
import io.mq.core.state.topic.Catalog;
import io.mq.core.storage.SegmentLog;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Manages the subscriptions of a node. It opens them, joins them to their consumer groups, and notifies them of topic
 * changes.
 *
 * <p>Thread-safe.
 */
public final class Subscriptions {

    /**
     * The retry delay suggested to a client that hits a subscription limit. It is short because other subscriptions
     * often end soon.
     */
    public static final Duration CAPACITY_RETRY = Duration.ofSeconds(1);

    private final StateView state;
    private final DeliveryContext context;
    private final DeliveryConfig config;
    private final MemoryAccount memory;
    private final InstantSource clock;
    private final SubscriptionAdmission admission;
    private final ConsumerGroups groups;
    private final KafkaMembers kafkaMembers;

    private final Map<Subscription, Live> live = new ConcurrentHashMap<>();

    /**
     * The number of subscriptions that send messages. {@code assigning} counts those that only assign partitions. The
     * subscription limit applies to each counter separately, so that a consumer with one subscription of each kind is
     * not counted twice.
     */
    private final AtomicInteger sending = new AtomicInteger();

    private final AtomicInteger assigning = new AtomicInteger();
    private final Capacity sendingLimit;
    private final Capacity assigningLimit;

    /** The error with which new subscriptions are rejected, or null while they are accepted. */
    private volatile BrokerException closeReason;

    /** Completes when all subscriptions have ended after {@link #closeReason} was set. */
    private final CompletableFuture<Void> allEnded = new CompletableFuture<>();

    /**
     * The registry entry of an open subscription.
     *
     * @param assigned how many partitions the subscription reads so far, used to detect added partitions. Negative for
     *     group members, fetch sessions and single-partition readers, which do not read the whole topic.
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
            SubscriptionAdmission admission,
            InstantSource clock) {
        this.state = state;
        this.context = context;
        this.config = config;
        this.memory = memory;
        this.clock = clock;
        this.admission = admission;
        this.kafkaMembers = new KafkaMembers(memory, config.groupMembersMax(), context::nanoTime);
        this.groups = new ConsumerGroups(state, this::openingCommitted, starts, assigner, config, memory.capacities());
        this.sendingLimit = config.addSubscriptionLimit(memory.capacities(), "readers", sending::get, () -> holders(1));
        this.assigningLimit =
                config.addSubscriptionLimit(memory.capacities(), "assignments", assigning::get, () -> holders(1));
    }

    private Stream<Holder> holders(long amount) {
        return live.values().stream()
                .map(Live::request)
                .map(request -> request.hasGroup()
                        ? Holder.byPrefix("groups", request.group(), amount)
                        : Holder.topic(request.topic(), amount));
    }

    /** Reports the memory share of connections and consumers. Consumers are the first that it refuses. */
    public void reportMemory(Supplier<Stream<Holder>> connections) {
        memory.report(
                ReaderMemory.limit(memory),
                "close unused connections and consumers, reuse Kafka group ids",
                () -> Stream.of(
                                connections.get(),
                                holders(ReaderMemory.bytes(1)),
                                kafkaMembers.memoryHolders().stream())
                        .flatMap(Function.identity()));
    }

    /**
     * Starts sending messages to a subscriber. The caller must have validated the names in the request.
     *
     * @throws BrokerException if the topic or partition does not exist, a limit is reached, {@link #endAll} was called,
     *     or another node serves this subscriber
     */
    public Subscription subscribe(SubscribeRequest request, Subscriber subscriber) {
        Topic topic = admit(request);
        return request.hasGroup() ? joinGroup(topic, request, subscriber) : read(topic, request, subscriber);
    }

    /**
     * Opens a fetch session. The caller must have validated the names in the request.
     *
     * @param catchUp returns a future that completes when this node has caught up with the other nodes
     * @throws BrokerException in the same cases as {@link #subscribe}
     */
    public FetchSession openFetchSession(
            SubscribeRequest asked,
            OptionalInt shard,
            Subscriber subscriber,
            Supplier<CompletableFuture<Void>> catchUp) {
        SubscribeRequest request = asked.with(new DeliveryRole.FetchServing(shard));
        Topic topic = admit(request);
        CompletableFuture<Void> ended = new CompletableFuture<>();
        Subscription subscription = open(Live.notGrowing(topic, request), subscriber, () -> ended.complete(null));
        catchUp(topic, request, subscription);
        return new FetchSession(state, topic, request.group(), shard, subscription, ended, catchUp);
    }

    private Topic admit(SubscribeRequest request) {
        Optional<BrokerException> reason = refusal(request);
        if (reason.isPresent()) {
            throw reason.get();
        }
        Topic topic = state.requireTopic(request.topic());
        request.partition().ifPresent(partition -> Catalog.require(topic, partition));
        AtomicInteger open = counter(request);
        config.requireCapacity(open.equals(sending) ? sendingLimit : assigningLimit, open.get());
        boolean readsAll = !request.hasGroup()
                && request.partition().isEmpty()
                && request.role().equals(DeliveryRole.WHOLE);
        ReaderMemory.requireMemory(memory, readsAll ? topic.partitions() : 1);
        return topic;
    }

    private AtomicInteger counter(SubscribeRequest request) {
        return request.sends() ? sending : assigning;
    }

    private Optional<BrokerException> refusal(SubscribeRequest request) {
        return Optional.ofNullable(closeReason)
                .or(() -> admission.refusal(request))
                .or(() -> request.hasGroup()
                        ? kafkaMembers.refusal(request.group(), "consume with other clients in this group")
                        : Optional.empty());
    }

    private Subscription joinGroup(Topic topic, SubscribeRequest request, Subscriber subscriber) {
        // The member and its subscription refer to each other, so the member is set after the subscription is created.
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
            // The subscription ended during the join, so its callback may have called leave() before the member was
            // added. Call leave() again.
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

    /**
     * Applies the events that a new subscription may have missed before it was registered: a shutdown, the topic's
     * deletion, or added partitions.
     */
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

    /** Assigns any missing partitions to a subscription that reads the whole topic. */
    private void grow(Subscription subscription, Live reader, Topic topic) {
        int from =
                reader.assigned.getAndAccumulate(topic.partitions(), (had, has) -> had < 0 ? had : Math.max(had, has));
        for (int partition = from; from >= 0 && partition < topic.partitions(); partition++) {
            // A partition that was added later is read from its beginning, because all its messages are newer than the
            // subscription.
            assign(subscription, topic, partition, from == 0 ? reader.request.start() : StartPosition.EARLIEST);
        }
    }

    private void assign(Subscription subscription, Topic topic, int partition, StartPosition start) {
        PartitionId id = topic.partition(partition);
        // Capture the log end now, so that messages appended before the reader opens are not skipped.
        long end = state.log(id).map(SegmentLog::end).orElse(0L);
        assign(subscription, topic, id, start, end);
    }

    private void assign(Subscription subscription, Topic topic, PartitionId id, StartPosition start, long offsetMax) {
        subscription.assign(() -> {
            Optional<SegmentLog> log = state.log(id);
            if (log.isEmpty()) {
                return null;
            }
            ReadResult<Long> located = context.readers().of(id, log.get()).locate(start::resolve);
            if (located instanceof ReadResult.Downloading<Long> downloading) {
                // This reader has no group, so no revocation can overtake the retry.
                var _ = DownloadWaits.untilNextAttempt(downloading.miss())
                        .thenRun(() -> assign(subscription, topic, id, start, offsetMax));
                return null;
            }
            long offset = Math.min(located.orThrow(), offsetMax);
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

    /** Called when a topic's partition count or configuration has changed. */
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

    /**
     * Ends the subscriptions of a topic that is no longer on this node, because the topic was deleted or its data is
     * being replaced.
     */
    public void endReaders(Topic topic, BrokerException reason) {
        live.forEach((subscription, reader) -> {
            if (reader.topicId == topic.id()) {
                subscription.endLater(reason);
            }
        });
    }

    /** Wakes the waiting readers after messages were appended to a partition. */
    public void advanced(PartitionId partition) {
        context.waiters().wake(partition);
    }

    /** Called after a seek. The group's members restart at the new offset. */
    public void groupMoved(String group, PartitionId partition, long offset) {
        long end = state.log(partition).map(SegmentLog::end).orElse(0L);
        groups.moved(group, partition, offset, end);
    }

    /** Drops the in-memory state of a deleted group, including its seek fences and delivery counts. */
    public void groupDeleted(String group) {
        groups.forget(group);
    }

    /**
     * Rejects a commit for messages that were delivered before a seek, because it would undo the seek.
     *
     * @throws BrokerException {@link Reason#COMMIT_FENCED}
     */
    public void requireNotFenced(String group, PartitionId partition, long offset) {
        groups.requireNotFenced(group, partition, offset);
    }

    /**
     * Rejects a commit whose generation was ended by a reassignment or a seek.
     *
     * @throws BrokerException {@link Reason#COMMIT_FENCED}
     */
    public void requireCurrent(String group, PartitionId partition, long generation) {
        groups.requireCurrent(group, partition, generation);
    }

    /** Continues the subscriptions of groups that are no longer paused. Must be called periodically. */
    public void reviewPauses() {
        live.keySet().forEach(Subscription::reviewPause);
    }

    /** Ends group members that have accepted no messages for the stall timeout. Must be called periodically. */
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
                "consumer '%s' has accepted no message for %s while messages were waiting; subscribe again when it is ready, or raise mq.delivery.stall-timeout"
                        .formatted(consumerId, config.stallTimeout()),
                Map.of("consumer_id", consumerId));
    }

    /**
     * Reassigns the partitions of members that did not rejoin in time after this node became their group coordinator.
     * Must be called periodically.
     */
    public void endWaits() {
        groups.endWaits(context.nanoTime());
    }

    /** Called when any node has stored a new generation for a group's partition. */
    public void assigned(String group, PartitionId partition) {
        groups.generationBegun(group, partition);
    }

    /** Ends all subscriptions with the given error, and rejects new subscriptions. */
    public void endAll(BrokerException reason) {
        closeReason = reason;
        live.keySet().forEach(subscription -> subscription.endLater(reason));
        completeIfAllEnded();
    }

    /**
     * Ends the subscriptions that another node should now serve. Call this when coordinators or leaders may have
     * changed.
     */
    public void endRedirected() {
        live.forEach((subscription, reader) -> admission.refusal(reader.request).ifPresent(subscription::endLater));
    }

    /** Returns a future that completes when {@link #endAll} has notified the last subscriber. */
    public CompletableFuture<Void> allEnded() {
        return allEnded.copy();
    }

    private void completeIfAllEnded() {
        if (closeReason != null && live.isEmpty()) {
            allEnded.complete(null);
        }
    }

    public boolean hasMembers(String group) {
        return hasOwnMembers(group) || kafkaMembers.hasMembers(group);
    }

    /** Returns whether the group has members other than Kafka clients. */
    public boolean hasOwnMembers(String group) {
        return groups.hasMembers(group);
    }

    public KafkaMembers kafkaMembers() {
        return kafkaMembers;
    }

    public Set<String> groupsWithMembers() {
        Set<String> names = new HashSet<>(groups.names());
        names.addAll(kafkaMembers.groupsWithMembers());
        return names;
    }

    public List<MemberDescription> members(String group) {
        return kafkaMembers.hasMembers(group)
                ? kafkaMembers.describe(group, (topic, partition) -> committed(group, topic, partition))
                : groups.describe(group);
    }

    private long committed(String group, String topic, int partition) {
        return state.topic(topic)
                .flatMap(found -> state.offset(group, found.partition(partition)))
                .map(GroupOffset::offset)
                .orElse(0L);
    }

    /** Returns the number of subscriptions to which this node sends messages. */
    public int count() {
        return sending.get();
    }
}
