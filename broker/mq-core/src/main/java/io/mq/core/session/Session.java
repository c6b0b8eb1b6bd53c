package io.mq.core.session;

import io.mq.batch.RecordBatch;
import io.mq.core.access.Operation;
import io.mq.core.access.Resource;
import io.mq.core.access.Resource.Kind;
import io.mq.core.access.SignIn;
import io.mq.core.broker.Broker;
import io.mq.core.broker.RefusalCheck;
import io.mq.core.broker.client.ClientCall;
import io.mq.core.broker.client.ClientInfo;
import io.mq.core.broker.fetch.Fetched;
import io.mq.core.broker.fetch.FetchedBatches;
import io.mq.core.broker.group.AbsentGroup;
import io.mq.core.broker.group.GroupDescription;
import io.mq.core.broker.group.GroupDescription.GroupPartition;
import io.mq.core.broker.group.IdleGroup;
import io.mq.core.broker.group.PruneRequest;
import io.mq.core.broker.group.SeekRequest;
import io.mq.core.broker.group.StuckReaders;
import io.mq.core.broker.group.TopicSeekResult;
import io.mq.core.broker.metrics.TopicCounters;
import io.mq.core.broker.publish.BatchPublisher.Start;
import io.mq.core.broker.publish.BulkPublish;
import io.mq.core.broker.publish.Durability;
import io.mq.core.broker.publish.ProducerOpenRequest;
import io.mq.core.broker.publish.PublishRequest;
import io.mq.core.broker.publish.Published;
import io.mq.core.broker.topic.Shredded;
import io.mq.core.broker.topic.TopicDescription;
import io.mq.core.cluster.ClusterDescription;
import io.mq.core.command.group.CommitOffsetCommand.Committed;
import io.mq.core.command.group.SeekCommand.Sought;
import io.mq.core.command.topic.CreateTopicCommand.Created;
import io.mq.core.delivery.FetchSession;
import io.mq.core.delivery.StartPosition;
import io.mq.core.delivery.SubscribeRequest;
import io.mq.core.delivery.Subscriber;
import io.mq.core.delivery.Subscription;
import io.mq.core.error.BrokerException;
import io.mq.core.message.Due;
import io.mq.core.message.Names;
import io.mq.core.message.topic.DeduplicationId;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.objectstore.History;
import io.mq.core.session.auth.ForwardedCaller;
import io.mq.core.session.auth.Identity;
import io.mq.core.session.quota.Account;
import io.mq.core.state.log.LogGap;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * One caller's view of the broker. The gRPC and REST layers reach topics, messages, groups and the cluster only through
 * a session. Each operation is authorized first, so that an error reveals nothing about a forbidden resource.
 *
 * <p>Every method may throw {@link io.mq.core.error.Reason#PERMISSION_DENIED} or
 * {@link io.mq.core.error.Reason#UNAUTHENTICATED} synchronously. Other errors are documented on the broker method that
 * it delegates to.
 *
 * <p>Thread-safe.
 */
public final class Session {

    /** Keeps the description of a topic small, which producers request too. */
    private static final int ABSENT_GROUPS_MAX = 20;

    private final Sessions sessions;
    private final Broker broker;
    private final Authorizer authorizer;
    private final AuditTrail trail;

    /** Null for an anonymous caller. */
    private final Account account;

    /** Null if the call is not attributed to a client. */
    private final ClientCall clientCall;

    Session(Sessions sessions, Broker broker, Authorizer authorizer, AuditTrail trail, Account account) {
        this(sessions, broker, authorizer, trail, account, null);
    }

    private Session(
            Sessions sessions,
            Broker broker,
            Authorizer authorizer,
            AuditTrail trail,
            Account account,
            ClientCall clientCall) {
        this.sessions = sessions;
        this.broker = broker;
        this.authorizer = authorizer;
        this.trail = trail;
        this.account = account;
        this.clientCall = clientCall;
    }

    /** Returns a session for one call, whose messages count as that client's. */
    public Session of(ClientInfo client) {
        return new Session(
                sessions, broker, authorizer, trail, account, sessions.clients().call(client, userName()));
    }

    Session with(Authorizer other) {
        return new Session(sessions, broker, other, trail, account, clientCall);
    }

    Session withCoalescedAudit() {
        return sessions.withCoalescedAudit(this);
    }

    public Optional<ClientCall> clientCall() {
        return Optional.ofNullable(clientCall);
    }

    /** Returns an empty string for an anonymous caller. */
    public String userName() {
        return account == null ? "" : account.user();
    }

    Instant now() {
        return sessions.clock().instant();
    }

    AuditTrail trail() {
        return trail;
    }

    Account account() {
        return account;
    }

    GroupAccess groupAccess() {
        return new GroupAccess(authorizer, broker, sessions.clock());
    }

    /**
     * Runs a call that may wait for messages, and fails it if the caller loses permission. {@code check} runs before
     * the call, periodically while it waits, and before its result is delivered. See {@link WaitingCalls#guard}.
     */
    <T> CompletableFuture<T> whileAllowed(Runnable check, Supplier<CompletableFuture<T>> call, Consumer<T> discard) {
        check.run();
        requireConsumeQuota();
        return authorizer == Authorizer.ALLOW_ALL
                ? call.get()
                : sessions.waitingCalls().guard(call.get(), check, discard);
    }

    /** Runs a read that fails if the caller lacks or loses the permission to consume the topic. */
    <T> CompletableFuture<T> read(String topic, Supplier<CompletableFuture<T>> call) {
        Supplier<CompletableFuture<T>> attributed = () -> {
            clientCall().ifPresent(client -> client.reads(topic, ""));
            return call.get();
        };
        return whileAllowed(() -> authorizer.require(Operation.CONSUME, Kind.TOPIC, topic), attributed, unread -> {});
    }

    /** Runs a change as this caller; see {@link AuditTrail#change}. */
    <T> CompletableFuture<T> audited(
            String action,
            Object object,
            Detail attempted,
            Supplier<CompletableFuture<T>> change,
            Function<? super T, Detail> done) {
        return trail.change(authorizer.caller().name(), action, object.toString(), attempted, change, done);
    }

    <T> CompletableFuture<T> audited(
            String action, Object object, Detail detail, Supplier<CompletableFuture<T>> change) {
        return trail.change(authorizer.caller().name(), action, object.toString(), detail, change);
    }

    /** Returns the caller's identity and permissions. */
    public Authorizer authorizer() {
        return authorizer;
    }

    /**
     * Returns a session for a long-lived call, such as a stream. {@linkplain #close Close} the session when the call
     * ends.
     *
     * @param end a callback that must end the call with the given error. It is invoked if the caller loses a permission
     *     that the call has used.
     */
    public Session longLived(Consumer<BrokerException> end) {
        return sessions.longLived(this, end);
    }

    /** Stops the periodic permission checks of a session that {@link #longLived} returned. Idempotent. */
    public void close() {
        sessions.ended(this);
    }

    /**
     * Returns the value of {@link ForwardedCaller#HEADER} for forwarding this caller's call to another node, or empty if
     * authentication is off.
     */
    public Optional<String> forwardedCaller() {
        return sessions.isOn()
                ? Optional.of(ForwardedCaller.encode(authorizer.identity(), trail.address()))
                : Optional.empty();
    }

    public RefusalCheck refusals() {
        return broker.refusals();
    }

    /** Requires an authenticated caller, for operations that need no particular permission. */
    public void requireUser() {
        authorizer.requireUser();
    }

    /** Returns the time until a sign-in with a JWT or through an identity store ends. Empty for other credentials. */
    public Optional<Duration> externalLifetime() {
        return authorizer.identity() instanceof Identity.Named named
                ? Optional.of(Duration.between(sessions.clock().instant(), named.end()))
                : Optional.empty();
    }

    /** Returns the operations that manage users, tokens, rules and quotas. */
    public AccessAdministration access() {
        return sessions.administration(authorizer, trail);
    }

    public QueueSession queues() {
        return new QueueSession(this, broker);
    }

    public PlanSession plans() {
        return new PlanSession(this, broker);
    }

    public PurgeSession purges() {
        return new PurgeSession(this, broker.queues().purges());
    }

    public TransactionSession transactions() {
        return new TransactionSession(this, broker.transactions());
    }

    public ConnectionSession connections() {
        return new ConnectionSession(this, broker, sessions.createdTopics());
    }

    public ClientsSession clients() {
        return new ClientsSession(this, broker.clients());
    }

    public ScheduleSession schedule() {
        return new ScheduleSession(this, broker);
    }

    public RepeatingSession repeating() {
        return new RepeatingSession(this, broker);
    }

    /** Returns a view for one request of a Kafka client. */
    public KafkaRecordSession kafkaRecords() {
        return new KafkaRecordSession(this, broker);
    }

    public WatchSession watch() {
        return new WatchSession(this, broker);
    }

    public SnapshotSession snapshots() {
        return new SnapshotSession(this, broker.snapshots());
    }

    /**
     * Returns the history id, or empty if none has been assigned. Every user may read it, because a new id means that
     * the data was restored, and that offsets may be assigned again.
     */
    public Optional<String> historyId() {
        return broker.snapshots().status().history().map(History::toString);
    }

    /** Returns this node's authentication mode. */
    public SignIn signIn() {
        return sessions.mode();
    }

    /** Creates a topic. To declare an existing topic as it is, the caller only needs to be allowed to describe it. */
    public CompletableFuture<Created> createTopic(String name, int partitions, TopicConfig config) {
        if (authorizer.allows(Operation.CREATE, Kind.TOPIC, name) || !authorizer.sees(Kind.TOPIC, name)) {
            return create(name, partitions, config);
        }
        return broker.topics()
                .findDeclared(name, partitions, config)
                .thenCompose(found -> found.map(topic -> CompletableFuture.completedFuture(new Created(topic, false)))
                        .orElseGet(() -> create(name, partitions, config)));
    }

    private CompletableFuture<Created> create(String name, int partitions, TopicConfig config) {
        authorizer.require(Operation.CREATE, Kind.TOPIC, name);
        return audited(
                "create",
                Resource.topic(name),
                Details.ofTopic(partitions, config),
                () -> sessions.createdTopics().create(authorizer, name, partitions, config),
                created -> Details.ofTopic(
                                created.topic().partitions(), created.topic().config())
                        .onlyIf(created.isNew()));
    }

    /** Changes a topic, unless that would break the order or the tombstones of its keys. */
    public CompletableFuture<Topic> alterTopic(String name, int partitions, TopicConfig change) {
        return alter(
                name,
                partitions,
                change,
                () -> requireKeysSafe(name, partitions, change)
                        .thenCompose(safe -> alterAndStartGroups(name, partitions, change)));
    }

    private CompletableFuture<Topic> alter(
            String name, int partitions, TopicConfig change, Supplier<CompletableFuture<Topic>> alteration) {
        requireMayAlter(name, change);
        Optional<Topic> before = broker.topics().find(name);
        return audited(
                "alter",
                Resource.topic(name),
                Details.ofTopic(partitions, change),
                alteration,
                after -> before.map(topic -> Details.ofChange(topic, partitions, change))
                        .orElseGet(() -> Details.ofTopic(after.partitions(), after.config())));
    }

    private CompletableFuture<Topic> alterAndStartGroups(String name, int partitions, TopicConfig change) {
        int before = partitionsOf(name);
        return broker.topics()
                .alter(name, partitions, change)
                .thenCompose(altered ->
                        broker.groupStarter().startLogGroups(altered, before).thenApply(started -> altered));
    }

    CompletableFuture<Void> requireKeysSafe(String name, int partitions, TopicConfig change) {
        return broker.keyMoves()
                .requireSafe(broker.topics().validateChange(name, partitions, change), partitions, change);
    }

    /** Changes a topic as Kafka does, whatever that does to its keys. */
    public CompletableFuture<Topic> alterTopicForKafka(String name, int partitions, TopicConfig change) {
        return alter(name, partitions, change, () -> broker.topics().alter(name, partitions, change));
    }

    /** Checks that the caller may make a change to a topic. Enabling compaction removes messages, so it needs more. */
    public void requireMayAlter(String name, TopicConfig change) {
        authorizer.require(Operation.ALTER, Kind.TOPIC, name);
        boolean wasCompacted = broker.topics()
                .find(name)
                .filter(topic -> topic.config().isCompacted())
                .isPresent();
        if (change.isCompacted() && !wasCompacted) {
            authorizer.require(Operation.DELETE, Kind.TOPIC, name, "enable compaction");
        }
    }

    public CompletableFuture<Topic> deleteTopic(String name) {
        authorizer.require(Operation.DELETE, Kind.TOPIC, name);
        return audited(
                "delete",
                Resource.topic(name),
                contentOf(name),
                () -> broker.topics().delete(name));
    }

    private Detail contentOf(String topic) {
        return broker.topics()
                .find(topic)
                .map(broker.topics()::describe)
                .map(Details::ofTopic)
                .orElse(Detail.of("content", "unknown"));
    }

    /**
     * Shreds a topic with its dead-letter topics. Besides {@code delete} on each, this needs {@code alter} on the
     * cluster, because shredding rotates the master key that all topics share.
     */
    public CompletableFuture<Shredded> shredTopic(String name) {
        requireMayShred(name);
        List<String> deadLetterTopics = broker.shredder().topicsOf(name + Names.DEAD_LETTER_SUFFIX).stream()
                .map(Topic::name)
                .toList();
        Detail content = contentOf(name)
                .and(Detail.of("dead-letter topics", deadLetterTopics).onlyIf(!deadLetterTopics.isEmpty()));
        return audited(
                "shred",
                Resource.topic(name),
                content,
                () -> broker.shredder().shred(name),
                shredded -> content.and("new master key", shredded.masterKey()));
    }

    void requireMayShred(String name) {
        authorizer.require(Operation.DELETE, Kind.TOPIC, name);
        requireOperator();
        broker.shredder()
                .topicsOf(name)
                .forEach(topic -> authorizer.require(Operation.DELETE, Kind.TOPIC, topic.name()));
    }

    /** Returns the topics that are visible to the caller, sorted by name. */
    public List<TopicDescription> topics() {
        return broker.topics().list().stream()
                .filter(description ->
                        authorizer.sees(Kind.TOPIC, description.topic().name()))
                .toList();
    }

    public TopicDescription describeTopic(String name) {
        authorizer.requireVisible(Kind.TOPIC, name);
        return broker.topics().describe(name);
    }

    /** Describes a topic without checking permissions. Pass only a topic that an authorized operation has returned. */
    public TopicDescription describeTopic(Topic topic) {
        return broker.topics().describe(topic);
    }

    /** Returns the visible idle groups for which a topic keeps messages, with the largest backlog first. */
    public List<AbsentGroup> absentGroups(Topic topic) {
        authorizer.requireVisible(Kind.TOPIC, topic.name());
        return broker.idleGroups().absentFrom(topic).stream()
                .filter(absent -> authorizer.sees(Kind.GROUP, absent.group()))
                .limit(ABSENT_GROUPS_MAX)
                .toList();
    }

    /** Lets readers pass lost offsets. That gives messages up as a trim does, so it needs the same permission. */
    public CompletableFuture<List<LogGap>> acceptGaps(String topic, boolean isDryRun) {
        authorizer.require(Operation.DELETE, Kind.TOPIC, topic, "accept gaps");
        Supplier<CompletableFuture<List<LogGap>>> accept = () -> broker.gaps().accept(topic, isDryRun);
        return isDryRun
                ? accept.get()
                : audited("accept-gaps", Resource.topic(topic), Detail.EMPTY, accept, Details::ofGaps);
    }

    public TopicCounters topicCounters(Topic topic) {
        authorizer.requireVisible(Kind.TOPIC, topic.name());
        return broker.status().counters().of(topic);
    }

    /** Returns how long a publish stream must stop reading to keep the caller within the publish quota. */
    public long publishPauseNanos() {
        return account == null ? 0 : account.published().waitNanos(authorizer.quota());
    }

    /** Returns how long a consume stream must stop sending to keep the caller within the consume quota. */
    public long consumePauseNanos() {
        return account == null ? 0 : account.consumed().waitNanos(authorizer.quota());
    }

    /** Counts messages that were sent to the caller against the consume quota. */
    public void consumed(int messages, long bytes) {
        if (clientCall != null) {
            clientCall.consumed(messages, bytes);
        }
        chargeConsumeQuota(messages, bytes);
    }

    /** Like {@link #consumed(int, long)}, for a stream that may have several topics. */
    public void consumed(String topic, int messages, long bytes) {
        if (clientCall != null) {
            clientCall.consumed(topic, messages, bytes);
        }
        chargeConsumeQuota(messages, bytes);
    }

    private void chargeConsumeQuota(int messages, long bytes) {
        if (account != null) {
            account.consumed().add(messages, bytes, authorizer.quota());
        }
    }

    void published(String topic, int messages, long bytes) {
        if (clientCall != null) {
            clientCall.published(topic, messages, bytes);
        }
        if (account != null) {
            account.published().add(messages, bytes, authorizer.quota());
        }
    }

    /** Throws if the caller is over the publish quota. Used for unary calls, which cannot be throttled like streams. */
    public void requirePublishQuota() {
        if (account != null) {
            account.published().requireQuota(authorizer.quota());
        }
    }

    private void requireConsumeQuota() {
        if (account != null) {
            account.consumed().requireQuota(authorizer.quota());
        }
    }

    public CompletableFuture<Published> publish(PublishRequest request) {
        if (request.isDeadLetter()) {
            requireDeadLetters(request.topic());
        } else {
            authorizer.require(Operation.PUBLISH, Kind.TOPIC, request.topic());
        }
        requirePublishQuota();
        published(
                request.isDeadLetter() ? request.topic() + Names.DEAD_LETTER_SUFFIX : request.topic(),
                1,
                request.record().sizeInBytes());
        return broker.publisher().publish(request);
    }

    /** Publishes the messages that {@code source} adds, unless it throws. It runs on the executor, possibly twice. */
    public CompletableFuture<List<BulkPublish.Stored>> publishAll(
            String topic,
            Consumer<BulkPublish> source,
            Optional<Durability> durability,
            Due due,
            Optional<DeduplicationId> id,
            Executor executor) {
        authorizer.require(Operation.PUBLISH, Kind.TOPIC, topic);
        requirePublishQuota();
        return broker.publisher().collect(topic, id, source, executor).thenCompose(messages -> {
            published(topic, messages.count(), messages.sizeInBytes());
            return messages.submit(durability, due, executor);
        });
    }

    /**
     * Checks that the caller may publish to {@code <topic>.dlq}. The permission to consume {@code topic} is enough,
     * unless a deny rule forbids publishing to the dead-letter topic.
     */
    private void requireDeadLetters(String topic) {
        String deadLetters = topic + Names.DEAD_LETTER_SUFFIX;
        if (!authorizer.allows(Operation.CONSUME, Kind.TOPIC, topic)
                || authorizer.isDenied(Operation.PUBLISH, Kind.TOPIC, deadLetters)) {
            authorizer.require(Operation.PUBLISH, Kind.TOPIC, deadLetters);
        }
    }

    public CompletableFuture<Start> startProducer(ProducerOpenRequest opening) {
        authorizer.require(Operation.PUBLISH, Kind.TOPIC, opening.topic());
        return broker.batchPublisher().start(opening);
    }

    /** Returns the partition count of a topic, or 0 if it is gone. Pass only a topic whose producer has started. */
    public int partitionsOf(String topic) {
        return broker.topics().find(topic).map(Topic::partitions).orElse(0);
    }

    /** Returns the size of the largest batch that the broker accepts, in bytes. */
    public int batchBytesMax() {
        return broker.batchPublisher().batchBytesMax();
    }

    /**
     * Publishes a batch and counts it against the publish quota. This method does not enforce the quota; callers do
     * that with {@link #requirePublishQuota} or {@link #publishPauseNanos}.
     */
    public CompletableFuture<Published> publishBatch(
            String topic,
            OptionalInt partition,
            RecordBatch batch,
            Optional<Durability> durability,
            Due due,
            Optional<DeduplicationId> id) {
        authorizer.require(Operation.PUBLISH, Kind.TOPIC, topic);
        published(topic, batch.count(), batch.sizeInBytes());
        return broker.batchPublisher().publish(topic, partition, batch, durability, due, id);
    }

    public CompletableFuture<Published> publishBatch(
            String topic, OptionalInt partition, RecordBatch batch, Optional<Durability> durability) {
        return publishBatch(topic, partition, batch, durability, Due.NOW, Optional.empty());
    }

    public Subscription subscribe(SubscribeRequest request, Subscriber subscriber) {
        requireNewConsumer(request);
        clientCall().ifPresent(client -> client.joins(request.group(), request.consumerId(), request.client()));
        Subscription subscription = broker.consumers().subscribe(request, subscriber);
        subscription.checkBeforeSending(() -> requireConsumer(request));
        return subscription;
    }

    public FetchSession openFetchSession(SubscribeRequest request, OptionalInt shard, Subscriber subscriber) {
        requireNewConsumer(request);
        FetchSession fetchSession = broker.consumers().openFetchSession(request, shard, subscriber);
        fetchSession.subscription().checkBeforeSending(() -> requireConsumer(request));
        return fetchSession;
    }

    public Topic consumedTopic(String name) {
        authorizer.require(Operation.CONSUME, Kind.TOPIC, name);
        return broker.topics().describe(name).topic();
    }

    private void requireNewConsumer(SubscribeRequest request) {
        requireConsumer(request);
        broker.connections().ownership().requireConsumer(request.topic(), request.group(), request.consumerId());
        groupAccess().requireFilterCovers(request.group(), request.topic());
        clientCall().ifPresent(client -> client.subscribes(request.topic(), request.group()));
    }

    private void requireConsumer(SubscribeRequest request) {
        authorizer.require(Operation.CONSUME, Kind.TOPIC, request.topic());
        if (request.hasGroup()) {
            authorizer.require(Operation.CONSUME, Kind.GROUP, request.group());
        }
    }

    /** Generates an id for a consumer that did not supply one. */
    public String newConsumerId() {
        return broker.consumers().newId(clientCall().map(ClientCall::label).orElse(""));
    }

    /** Returns the detector of stuck consumers, which must be notified when a consumer disconnects. */
    public StuckReaders stuckReaders() {
        return broker.groups().stuckReaders();
    }

    public CompletableFuture<Fetched> fetch(
            String topic, int partition, long offset, int messagesMax, int bytesMax, Duration wait) {
        return fetch(topic, partition, offset, messagesMax, bytesMax, wait, bytes -> true);
    }

    /** @param memory reserves bytes from the caller's memory budget; see {@link io.mq.core.broker.fetch.MessageFetcher} */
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

    public CompletableFuture<Committed> commitFetched(
            String group, String topic, int partition, long offset, String metadata, long generation) {
        requireCommitter(group, topic);
        return broker.groups().commitFromFetchSession(group, topic, partition, offset, metadata, generation);
    }

    /**
     * Checks that the caller may commit offsets. This needs {@code consume} on the topic as well as on the group,
     * because a commit in a queue group acknowledges a message.
     */
    void requireCommitter(String group, String topic) {
        authorizer.require(Operation.CONSUME, Kind.GROUP, group);
        authorizer.require(Operation.CONSUME, Kind.TOPIC, topic);
        groupAccess().requireFilterCovers(group, topic);
    }

    public CompletableFuture<List<Sought>> seek(SeekRequest request) {
        authorizer.require(Operation.SEEK, Kind.GROUP, request.group());
        authorizer.requireVisible(Kind.TOPIC, request.topic());
        groupAccess().requireFilterCovers(request.group(), request.topic());
        if (request.isDryRun()) {
            return broker.groups().seek(request);
        }
        Detail target =
                Detail.of("topic", request.topic()).and(Details.ofPosition("to", request.partition(), request.to()));
        return audited(
                "seek",
                Resource.group(request.group()),
                target,
                () -> broker.groups().seek(request),
                partitions -> target.and(Details.ofSeek(request.topic(), partitions)));
    }

    /** Like {@link #seek}, but also returns the description of the topic. */
    public CompletableFuture<TopicSeekResult> seekTopic(SeekRequest request) {
        return seek(request)
                .thenApply(partitions -> new TopicSeekResult(broker.topics().describe(request.topic()), partitions));
    }

    /** Returns the sorted names of the groups that are visible to the caller. */
    public List<String> groups() {
        return broker.groups().names().stream()
                .filter(name -> authorizer.sees(Kind.GROUP, name))
                .toList();
    }

    /** Describes a group, omitting the topics that are hidden from the caller. */
    public GroupDescription describeGroup(String group) {
        authorizer.requireVisible(Kind.GROUP, group);
        return visiblePartOf(group).withMembers(member -> sessions.clients().identify(group, member));
    }

    GroupDescription visiblePartOf(String group) {
        return broker.groups().describe(group).restrictedTo(topic -> authorizer.sees(Kind.TOPIC, topic));
    }

    public List<GroupPartition> offsets(String group, String topic) {
        authorizer.requireVisible(Kind.GROUP, group);
        authorizer.requireVisible(Kind.TOPIC, topic);
        return broker.groups().offsets(group, topic);
    }

    public CompletableFuture<Boolean> deleteGroup(String group) {
        return deleteGroup(group, () -> broker.groups().delete(group));
    }

    /** Prunes the idle groups that have a prefix, and that the caller could also delete one by one. */
    public CompletableFuture<List<IdleGroup>> pruneGroups(
            String prefix, Duration idle, boolean isForced, boolean isDryRun) {
        return pruneGroups(prefix, group -> true, idle, isForced, isDryRun);
    }

    CompletableFuture<List<IdleGroup>> pruneGroups(
            String prefix, Predicate<String> isSelected, Duration idle, boolean isForced, boolean isDryRun) {
        if (!authorizer.operations(Kind.GROUP, Optional.empty()).contains(Operation.DELETE)) {
            throw authorizer.refused(Operation.DELETE, Resource.group("*"), "delete any group");
        }
        if (!prefix.isEmpty()) {
            Names.requireValid("prefix", prefix, Names.CHARS_MAX);
        }
        PruneRequest request = new PruneRequest(List.of(), idle, isForced, isDryRun);
        Supplier<CompletableFuture<List<IdleGroup>>> prune = () -> broker.idleGroups()
                .select(
                        group -> group.startsWith(prefix)
                                && isSelected.test(group)
                                && authorizer.allows(Operation.DELETE, Kind.GROUP, group),
                        topic -> authorizer.sees(Kind.TOPIC, topic))
                .thenCompose(groups -> broker.idleGroups().prune(request.withGroups(groups)));
        Detail criteria = Detail.of("idle for", idle).and(Detail.of("forced").onlyIf(isForced));
        return isDryRun
                ? prune.get()
                : audited(
                        "prune",
                        Resource.group(prefix + "*"),
                        criteria,
                        prune,
                        groups -> Details.ofPruning(criteria, groups));
    }

    <T> CompletableFuture<T> deleteGroup(String group, Supplier<CompletableFuture<T>> deletion) {
        return whenGroupDeletable(
                group,
                () -> audited(
                        "delete",
                        Resource.group(group),
                        groupAccess().findStored(group).map(Details::ofGroup).orElse(Detail.of("topics", List.of())),
                        deletion));
    }

    <T> CompletableFuture<T> whenGroupDeletable(String group, Supplier<CompletableFuture<T>> action) {
        authorizer.require(Operation.DELETE, Kind.GROUP, group);
        return groupAccess().whenTopicsVisible(Operation.DELETE, "delete", group, action);
    }

    /**
     * Checks that the caller may describe the cluster. Call this before returning any information about this node or
     * the cluster.
     */
    public void requireClusterVisible() {
        authorizer.require(Operation.DESCRIBE, Kind.CLUSTER, Resource.CLUSTER.name());
    }

    public boolean seesCluster() {
        return authorizer.allows(Operation.DESCRIBE, Kind.CLUSTER, Resource.CLUSTER.name());
    }

    public CompletableFuture<ClusterDescription> describeCluster() {
        requireClusterVisible();
        return broker.cluster().describe();
    }

    private void requireOperator() {
        authorizer.require(Operation.ALTER, Kind.CLUSTER, Resource.CLUSTER.name());
    }

    public CompletableFuture<ClusterDescription> drainNode(String nodeId) {
        requireOperator();
        return audited(
                "drain",
                "node " + nodeId,
                Detail.of("draining", true),
                () -> broker.cluster().drain(nodeId));
    }

    public CompletableFuture<ClusterDescription> resumeNode(String nodeId) {
        requireOperator();
        return audited(
                "resume",
                "node " + nodeId,
                Detail.of("draining", false),
                () -> broker.cluster().resume(nodeId));
    }

    public CompletableFuture<ClusterDescription> removeNode(String nodeId) {
        requireOperator();
        return audited(
                "remove",
                "node " + nodeId,
                Detail.EMPTY,
                () -> broker.cluster().remove(nodeId),
                after -> Detail.of(
                        "remaining nodes",
                        after.nodes().stream()
                                .map(ClusterDescription.Node::nodeId)
                                .filter(other -> !other.equals(nodeId))
                                .toList()));
    }

    public CompletableFuture<ClusterDescription> transferLeader(String shard, String nodeId) {
        return changeCluster(
                "transfer",
                "shard " + shard + " to " + nodeId,
                () -> broker.cluster().transfer(shard, nodeId),
                (before, after) -> Detail.changed("leader", leaderOf(shard, before), Optional.of(nodeId)));
    }

    private static Optional<String> leaderOf(String shard, ClusterDescription cluster) {
        return cluster.shards().stream()
                .filter(each -> each.name().equals(shard))
                .findAny()
                .flatMap(ClusterDescription.Shard::leader);
    }

    public CompletableFuture<ClusterDescription> finishUpgrade() {
        return changeCluster(
                "upgrade",
                "",
                () -> broker.cluster().upgrade(),
                (before, after) -> Detail.changed("feature level", before.featureLevel(), after.featureLevelKnown()));
    }

    private CompletableFuture<ClusterDescription> changeCluster(
            String action,
            String object,
            Supplier<CompletableFuture<ClusterDescription>> change,
            BiFunction<ClusterDescription, ClusterDescription, Detail> done) {
        requireOperator();
        return broker.cluster()
                .describe()
                .thenCompose(
                        before -> audited(action, object, Detail.EMPTY, change, after -> done.apply(before, after)));
    }

    /** Lets retention delete messages again after a restore or recovery. */
    public CompletableFuture<ClusterDescription> resumeRetention() {
        requireOperator();
        return audited(
                        "resume-retention",
                        "",
                        Detail.EMPTY,
                        () -> broker.retentionHold().end(),
                        wasHeld -> Detail.changed("on hold", wasHeld, false))
                .thenCompose(done -> broker.cluster().describe());
    }
}
