package io.mq.core.session;

import io.mq.batch.RecordBatch;
import io.mq.core.access.Operation;
import io.mq.core.access.Resource;
import io.mq.core.access.Resource.Kind;
import io.mq.core.access.SignIn;
import io.mq.core.broker.BatchPublisher.Start;
import io.mq.core.broker.Broker;
import io.mq.core.broker.Durability;
import io.mq.core.broker.Fetched;
import io.mq.core.broker.FetchedBatches;
import io.mq.core.broker.GroupDescription;
import io.mq.core.broker.GroupDescription.GroupPartition;
import io.mq.core.broker.ProducerOpening;
import io.mq.core.broker.PublishRequest;
import io.mq.core.broker.Published;
import io.mq.core.broker.SeekRequest;
import io.mq.core.broker.Shredded;
import io.mq.core.broker.SoughtTopic;
import io.mq.core.broker.StuckReaders;
import io.mq.core.broker.TopicDescription;
import io.mq.core.broker.TopicFigures;
import io.mq.core.cluster.ClusterDescription;
import io.mq.core.command.CommitOffsetCommand.Committed;
import io.mq.core.command.CreateTopicCommand.Created;
import io.mq.core.command.SeekCommand.Sought;
import io.mq.core.delivery.Feed;
import io.mq.core.delivery.StartPosition;
import io.mq.core.delivery.SubscribeRequest;
import io.mq.core.delivery.Subscriber;
import io.mq.core.delivery.Subscription;
import io.mq.core.error.BrokerException;
import io.mq.core.message.Due;
import io.mq.core.message.Names;
import io.mq.core.message.Topic;
import io.mq.core.message.TopicConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * The broker as one caller has it: what each call needs is asked here, before anything else is said of what it names. Doors
 * have no other way to topics, messages, groups and the cluster. Every method may refuse with
 * {@link io.mq.core.error.Reason#PERMISSION_DENIED} or {@link io.mq.core.error.Reason#UNAUTHENTICATED}, thrown at once; for
 * everything else, see the broker's own.
 *
 * <p>Safe for use by any thread.
 */
public final class Session {

    private final Sessions sessions;
    private final Broker broker;
    private final Grant grant;
    private final Trail trail;

    /** Null for a caller who is not known. */
    private final Account account;

    Session(Sessions sessions, Broker broker, Grant grant, Trail trail, Account account) {
        this.sessions = sessions;
        this.broker = broker;
        this.grant = grant;
        this.trail = trail;
        this.account = account;
    }

    Trail trail() {
        return trail;
    }

    Account account() {
        return account;
    }

    GroupAccess groupAccess() {
        return new GroupAccess(grant, broker, sessions.clock());
    }

    /** Checks a permission now, while the call waits and before its result is delivered; see {@link WaitingCalls#guard}. */
    <T> CompletableFuture<T> whileAllowed(Runnable check, Supplier<CompletableFuture<T>> call, Consumer<T> discard) {
        check.run();
        requireRoomToConsume();
        return grant == Grant.FREE ? call.get() : sessions.waitingCalls().guard(call.get(), check, discard);
    }

    /** Reads from a topic, for as long as the caller may consume it. */
    <T> CompletableFuture<T> read(String topic, Supplier<CompletableFuture<T>> call) {
        return whileAllowed(() -> grant.require(Operation.CONSUME, Kind.TOPIC, topic), call, unread -> {});
    }

    private <T> CompletableFuture<T> change(
            Operation operation, Resource resource, Supplier<CompletableFuture<T>> change) {
        return trail.change(grant.caller().name(), operation.toString(), resource.toString(), change);
    }

    private <T> CompletableFuture<T> alterCluster(String action, String object, Supplier<CompletableFuture<T>> change) {
        grant.require(Operation.ALTER, Kind.CLUSTER, Resource.CLUSTER.name());
        return trail.change(grant.caller().name(), action, object, change);
    }

    /** Who the caller is, and what they may do. */
    public Grant grant() {
        return grant;
    }

    /**
     * The same for a call that lasts; to be {@linkplain #close closed} with it.
     *
     * @param end is told why the call has to end, once something that it does is not allowed any more
     */
    public Session lasting(Consumer<BrokerException> end) {
        return sessions.lasting(this, end);
    }

    /** Ends what {@link #lasting} has begun. May be called twice. */
    public void close() {
        sessions.ended(this);
    }

    /** {@link PassedOn#HEADER} for the node that serves a call of this caller; empty where nobody signs in. */
    public Optional<String> passedOn() {
        return sessions.isOn() ? Optional.of(PassedOn.encode(grant.identity(), trail.address())) : Optional.empty();
    }

    /** For what everybody may do who is known. */
    public void requireUser() {
        grant.requireUser();
    }

    /** Users, tokens and rules. */
    public AccessAdministration access() {
        return sessions.administration(grant, trail);
    }

    public QueueSession queues() {
        return new QueueSession(this, broker);
    }

    public WatchSession watch() {
        return new WatchSession(this, broker);
    }

    /** Who has to sign in at this node. */
    public SignIn signIn() {
        return sessions.mode();
    }

    // --- topics ---

    public CompletableFuture<Created> createTopic(String name, int partitions, TopicConfig config) {
        grant.require(Operation.CREATE, Kind.TOPIC, name);
        return change(
                Operation.CREATE,
                Resource.topic(name),
                () -> sessions.createdTopics().create(grant, name, partitions, config));
    }

    public CompletableFuture<Topic> alterTopic(String name, int partitions, TopicConfig change) {
        grant.require(Operation.ALTER, Kind.TOPIC, name);
        return change(
                Operation.ALTER, Resource.topic(name), () -> broker.topics().alter(name, partitions, change));
    }

    public CompletableFuture<Topic> deleteTopic(String name) {
        grant.require(Operation.DELETE, Kind.TOPIC, name);
        return change(
                Operation.DELETE, Resource.topic(name), () -> broker.topics().delete(name));
    }

    /** Shredding changes the master key of all topics, so the right to delete this one is not enough. */
    public CompletableFuture<Shredded> shredTopic(String name) {
        grant.require(Operation.DELETE, Kind.TOPIC, name);
        return alterCluster(
                "shred",
                Resource.topic(name).toString(),
                () -> broker.shredder().shred(name));
    }

    /** Those that the caller may see, by name. */
    public List<TopicDescription> topics() {
        return broker.topics().list().stream()
                .filter(description ->
                        grant.sees(Kind.TOPIC, description.topic().name()))
                .toList();
    }

    public TopicDescription describeTopic(String name) {
        grant.requireSight(Kind.TOPIC, name);
        return broker.topics().describe(name);
    }

    /** Of one that an answer is about. */
    public TopicDescription describeTopic(Topic topic) {
        return broker.topics().describe(topic);
    }

    public TopicFigures topicFigures(Topic topic) {
        grant.requireSight(Kind.TOPIC, topic.name());
        return broker.status().figures().of(topic);
    }

    // --- how much ---

    /** How long a stream has to read no further, for its caller to keep to their quota. */
    public long publishPauseNanos() {
        return account == null ? 0 : account.published().waitNanos(grant.quota());
    }

    /** The same for what is sent to a consumer. */
    public long consumePauseNanos() {
        return account == null ? 0 : account.consumed().waitNanos(grant.quota());
    }

    /** To be told what a consumer is sent. */
    public void consumed(int messages, long bytes) {
        if (account != null) {
            account.consumed().add(messages, bytes, grant.quota());
        }
    }

    private void published(int messages, long bytes) {
        if (account != null) {
            account.published().add(messages, bytes, grant.quota());
        }
    }

    /** For calls that cannot be slowed down. */
    public void requireRoomToPublish() {
        if (account != null) {
            account.published().requireRoom(grant.quota());
        }
    }

    private void requireRoomToConsume() {
        if (account != null) {
            account.consumed().requireRoom(grant.quota());
        }
    }

    // --- messages in ---

    public CompletableFuture<Published> publish(PublishRequest request) {
        if (request.isDeadLetter()) {
            requireDeadLetters(request.topic());
        } else {
            grant.require(Operation.PUBLISH, Kind.TOPIC, request.topic());
        }
        requireRoomToPublish();
        published(1, request.record().sizeInBytes());
        return broker.publisher().publish(request);
    }

    /** A topic's consumers may publish its dead letters, unless a rule denies it. */
    private void requireDeadLetters(String topic) {
        String deadLetters = topic + Names.DEAD_LETTER_SUFFIX;
        if (!grant.allows(Operation.CONSUME, Kind.TOPIC, topic)
                || grant.isDenied(Operation.PUBLISH, Kind.TOPIC, deadLetters)) {
            grant.require(Operation.PUBLISH, Kind.TOPIC, deadLetters);
        }
    }

    public CompletableFuture<Start> startProducer(ProducerOpening opening) {
        grant.require(Operation.PUBLISH, Kind.TOPIC, opening.topic());
        return broker.batchPublisher().start(opening);
    }

    /** The largest batch that is taken, in bytes. */
    public int batchBytesMax() {
        return broker.batchPublisher().batchBytesMax();
    }

    /** Does not mind the caller's quota: see {@link #requireRoomToPublish} and {@link #publishPauseNanos}. */
    public CompletableFuture<Published> publishBatch(
            String topic, OptionalInt partition, RecordBatch batch, Optional<Durability> durability, Due due) {
        grant.require(Operation.PUBLISH, Kind.TOPIC, topic);
        published(batch.count(), batch.sizeInBytes());
        return broker.batchPublisher().publish(topic, partition, batch, durability, due);
    }

    public CompletableFuture<Published> publishBatch(
            String topic, OptionalInt partition, RecordBatch batch, Optional<Durability> durability) {
        return publishBatch(topic, partition, batch, durability, Due.NOW);
    }

    public CompletableFuture<Void> cancelScheduled(String topic, String scheduleId) {
        grant.require(Operation.PUBLISH, Kind.TOPIC, topic);
        return broker.publisher().cancel(topic, scheduleId);
    }

    // --- messages out ---

    public Subscription subscribe(SubscribeRequest request, Subscriber subscriber) {
        requireNewConsumer(request);
        Subscription subscription = broker.consumers().subscribe(request, subscriber);
        subscription.checkBeforeSending(() -> requireConsumer(request));
        return subscription;
    }

    public Feed feed(SubscribeRequest request, OptionalInt shard, Subscriber subscriber) {
        requireNewConsumer(request);
        Feed feed = broker.consumers().feed(request, shard, subscriber);
        feed.subscription().checkBeforeSending(() -> requireConsumer(request));
        return feed;
    }

    public Topic consumedTopic(String name) {
        grant.require(Operation.CONSUME, Kind.TOPIC, name);
        return broker.topics().describe(name).topic();
    }

    private void requireNewConsumer(SubscribeRequest request) {
        requireConsumer(request);
        groupAccess().requireFilterCovers(request.group(), request.topic());
    }

    private void requireConsumer(SubscribeRequest request) {
        grant.require(Operation.CONSUME, Kind.TOPIC, request.topic());
        if (request.hasGroup()) {
            grant.require(Operation.CONSUME, Kind.GROUP, request.group());
        }
    }

    /** A name for a consumer that has none. */
    public String newConsumerId() {
        return broker.consumers().newId();
    }

    /** To be told of readers that go away. */
    public StuckReaders stuckReaders() {
        return broker.groups().stuckReaders();
    }

    public CompletableFuture<Fetched> fetch(
            String topic, int partition, long offset, int messagesMax, int bytesMax, Duration wait) {
        return fetch(topic, partition, offset, messagesMax, bytesMax, wait, bytes -> true);
    }

    /** @param memory the caller's budget, as {@link io.mq.core.broker.Reader} asks it */
    public CompletableFuture<Fetched> fetch(
            String topic,
            int partition,
            long offset,
            int messagesMax,
            int bytesMax,
            Duration wait,
            LongPredicate memory) {
        return read(topic, () -> broker.reader().fetch(topic, partition, offset, messagesMax, bytesMax, wait, memory))
                .whenComplete(this::count);
    }

    public CompletableFuture<Fetched> fetchOldest(
            String topic, int partition, int messagesMax, int bytesMax, Duration wait, LongPredicate memory) {
        return read(topic, () -> broker.reader().fetchOldest(topic, partition, messagesMax, bytesMax, wait, memory))
                .whenComplete(this::count);
    }

    public CompletableFuture<FetchedBatches> fetchBatches(
            String topic, int partition, long offset, int bytesMax, Duration wait) {
        return read(topic, () -> broker.reader().fetchBatches(topic, partition, offset, bytesMax, wait))
                .whenComplete((fetched, failure) -> {
                    if (failure == null) {
                        consumed(fetched.messages(), fetched.batches().remaining());
                    }
                });
    }

    public CompletableFuture<Fetched> peek(
            String topic, int partition, StartPosition from, int messagesMax, int bytesMax) {
        return read(topic, () -> broker.reader().peek(topic, partition, from, messagesMax, bytesMax))
                .whenComplete(this::count);
    }

    private void count(Fetched fetched, Throwable failure) {
        if (failure == null) {
            consumed(
                    fetched.messages().size(),
                    fetched.messages().stream()
                            .mapToLong(message -> message.record().sizeInBytes())
                            .sum());
        }
    }

    // --- consumer groups ---

    public CompletableFuture<Committed> commit(
            String group, String topic, int partition, long offset, String metadata) {
        requireCommitter(group, topic);
        return broker.groups().commit(group, topic, partition, offset, metadata);
    }

    public CompletableFuture<Committed> commit(
            String group, String topic, int partition, long offset, String metadata, long generation) {
        requireCommitter(group, topic);
        return broker.groups().commit(group, topic, partition, offset, metadata, generation);
    }

    public CompletableFuture<Committed> commitFed(
            String group, String topic, int partition, long offset, String metadata, long generation) {
        requireCommitter(group, topic);
        return broker.groups().commitFed(group, topic, partition, offset, metadata, generation);
    }

    /** In a queue group, a commit settles a message of the topic. */
    private void requireCommitter(String group, String topic) {
        grant.require(Operation.CONSUME, Kind.GROUP, group);
        grant.require(Operation.CONSUME, Kind.TOPIC, topic);
        groupAccess().requireFilterCovers(group, topic);
    }

    public CompletableFuture<List<Sought>> seek(SeekRequest request) {
        grant.require(Operation.SEEK, Kind.GROUP, request.group());
        grant.requireSight(Kind.TOPIC, request.topic());
        groupAccess().requireFilterCovers(request.group(), request.topic());
        return request.isDryRun()
                ? broker.groups().seek(request)
                : change(
                        Operation.SEEK,
                        Resource.group(request.group()),
                        () -> broker.groups().seek(request));
    }

    /** Like {@link #seek}, and tells of the topic too. */
    public CompletableFuture<SoughtTopic> seekTopic(SeekRequest request) {
        return seek(request)
                .thenApply(partitions -> new SoughtTopic(broker.topics().describe(request.topic()), partitions));
    }

    /**
     * Seeks in those topics of a group that the caller may see, one after the other, by name. Where one fails, those before
     * it stay moved.
     */
    public CompletableFuture<List<SoughtTopic>> seekAllTopics(String group, StartPosition to, boolean isDryRun) {
        grant.require(Operation.SEEK, Kind.GROUP, group);
        return broker.caughtUp().thenCompose(upToDate -> {
            List<SoughtTopic> sought = new ArrayList<>();
            CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
            for (String topic : visiblePartOf(group).topics()) {
                SeekRequest request = new SeekRequest(group, topic, OptionalInt.empty(), to, isDryRun);
                done = done.thenCompose(before -> seekTopic(request)).thenAccept(sought::add);
            }
            return done.thenApply(all -> sought);
        });
    }

    /** Those that the caller may see, sorted. */
    public List<String> groups() {
        return broker.groups().names().stream()
                .filter(name -> grant.sees(Kind.GROUP, name))
                .toList();
    }

    /** Without the topics that the caller may not see. */
    public GroupDescription describeGroup(String group) {
        grant.requireSight(Kind.GROUP, group);
        return visiblePartOf(group);
    }

    private GroupDescription visiblePartOf(String group) {
        return broker.groups().describe(group).restrictedTo(topic -> grant.sees(Kind.TOPIC, topic));
    }

    public List<GroupPartition> offsets(String group, String topic) {
        grant.requireSight(Kind.GROUP, group);
        grant.requireSight(Kind.TOPIC, topic);
        return broker.groups().offsets(group, topic);
    }

    public CompletableFuture<Boolean> deleteGroup(String group) {
        grant.require(Operation.DELETE, Kind.GROUP, group);
        return groupAccess()
                .whenDeletable(
                        group,
                        () -> change(
                                Operation.DELETE,
                                Resource.group(group),
                                () -> broker.groups().delete(group)));
    }

    // --- the cluster ---

    /** To be called before anything is told of this node or its cluster. */
    public void requireSightOfCluster() {
        grant.require(Operation.DESCRIBE, Kind.CLUSTER, Resource.CLUSTER.name());
    }

    public boolean seesCluster() {
        return grant.allows(Operation.DESCRIBE, Kind.CLUSTER, Resource.CLUSTER.name());
    }

    public CompletableFuture<ClusterDescription> describeCluster() {
        requireSightOfCluster();
        return broker.cluster().describe();
    }

    public CompletableFuture<ClusterDescription> drainNode(String nodeId) {
        return alterCluster("drain", "node " + nodeId, () -> broker.cluster().drain(nodeId));
    }

    public CompletableFuture<ClusterDescription> resumeNode(String nodeId) {
        return alterCluster("resume", "node " + nodeId, () -> broker.cluster().resume(nodeId));
    }

    public CompletableFuture<ClusterDescription> removeNode(String nodeId) {
        return alterCluster("remove", "node " + nodeId, () -> broker.cluster().remove(nodeId));
    }

    public CompletableFuture<ClusterDescription> transferLeader(String shard, String nodeId) {
        return alterCluster(
                "transfer",
                "shard " + shard + " to " + nodeId,
                () -> broker.cluster().transfer(shard, nodeId));
    }

    public CompletableFuture<ClusterDescription> finishUpgrade() {
        return alterCluster("upgrade", "", () -> broker.cluster().upgrade());
    }
}
