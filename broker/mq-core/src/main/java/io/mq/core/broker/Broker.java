package io.mq.core.broker;

import io.mq.core.broker.backup.Snapshots;
import io.mq.core.broker.client.Clients;
import io.mq.core.broker.compaction.Compaction;
import io.mq.core.broker.connection.Connections;
import io.mq.core.broker.fetch.MessageFetcher;
import io.mq.core.broker.group.Consumers;
import io.mq.core.broker.group.Groups;
import io.mq.core.broker.kafka.KafkaLogs;
import io.mq.core.broker.maintenance.RetentionHold;
import io.mq.core.broker.publish.BatchPublisher;
import io.mq.core.broker.publish.Publisher;
import io.mq.core.broker.shard.BrokerPlatform;
import io.mq.core.broker.shard.BrokerThreads;
import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.ShardData;
import io.mq.core.broker.shard.Shards;
import io.mq.core.broker.tier.TierStatus;
import io.mq.core.broker.tier.Tiering;
import io.mq.core.broker.topic.Shredder;
import io.mq.core.broker.topic.Topics;
import io.mq.core.broker.transaction.TransactionOperations;
import io.mq.core.checkpoint.CheckpointStore;
import io.mq.core.cluster.BrokerClock;
import io.mq.core.cluster.ClusterOperations;
import io.mq.core.cluster.Leadership;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Deadlines;
import io.mq.core.error.StartupException;
import io.mq.core.memory.MemoryBudget;
import io.mq.core.objectstore.ObjectStore;
import io.mq.core.overview.Sampler;
import io.mq.core.queue.Queues;
import io.mq.core.search.Searches;
import io.mq.core.storage.DataDirectory;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The entry point to the broker for the gRPC and REST APIs. Exposes one component per area, such as topics, publishing
 * and consumer groups.
 *
 * <p>Thread-safe.
 */
public final class Broker implements Closeable {

    private static final Logger LOG = System.getLogger(Broker.class.getName());

    /**
     * The time limit for closing the broker. It allows for the final checkpoints on a slow disk. A timeout loses no
     * data, because the next start replays the journal.
     */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(60);

    private final DataDirectory directory;

    private final Optional<ObjectStore> objectStore;
    private final Shards shards;
    private final BrokerThreads threads;
    private final MemoryBudget memory;
    private final Topics topics;
    private final Publisher publisher;
    private final BatchPublisher batchPublisher;
    private final MessageFetcher reader;
    private final KafkaLogs kafkaLogs;
    private final Searches searches;
    private final Sampler sampler;
    private final Clients clients;
    private final Groups groups;
    private final Consumers consumers;
    private final Queues queues;
    private final Connections connections;
    private final TransactionOperations transactions;
    private final BrokerStatus status;
    private final AccessEntries accessEntries;
    private final Shredder shredder;
    private final Snapshots snapshots;
    private final Tiering tiering;
    private final Compaction compaction;
    private final Leadership leadership;
    private final ClusterOperations cluster;
    private final BrokerClock clock;
    private final Optional<NodeMembership> membership;
    private final Router router;

    private final AtomicBoolean isClosed = new AtomicBoolean();

    Broker(
            DataDirectory directory,
            Optional<ObjectStore> objectStore,
            Shards shards,
            BrokerThreads threads,
            MemoryBudget memory,
            Topics topics,
            Publisher publisher,
            BatchPublisher batchPublisher,
            MessageFetcher reader,
            KafkaLogs kafkaLogs,
            Searches searches,
            Sampler sampler,
            Clients clients,
            Groups groups,
            Consumers consumers,
            Queues queues,
            Connections connections,
            TransactionOperations transactions,
            BrokerStatus status,
            AccessEntries accessEntries,
            Shredder shredder,
            Snapshots snapshots,
            Tiering tiering,
            Compaction compaction,
            Leadership leadership,
            ClusterOperations cluster,
            BrokerClock clock,
            Optional<NodeMembership> membership) {
        this.directory = directory;
        this.objectStore = objectStore;
        this.shards = shards;
        this.threads = threads;
        this.memory = memory;
        this.topics = topics;
        this.publisher = publisher;
        this.batchPublisher = batchPublisher;
        this.reader = reader;
        this.kafkaLogs = kafkaLogs;
        this.searches = searches;
        this.sampler = sampler;
        this.clients = clients;
        this.groups = groups;
        this.consumers = consumers;
        this.queues = queues;
        this.connections = connections;
        this.transactions = transactions;
        this.status = status;
        this.accessEntries = accessEntries;
        this.shredder = shredder;
        this.snapshots = snapshots;
        this.tiering = tiering;
        this.compaction = compaction;
        this.leadership = leadership;
        this.cluster = cluster;
        this.clock = clock;
        this.membership = membership;
        this.router = new Router(shards, leadership, consumers, membership);
    }

    /**
     * Opens the data directory, recovers its contents and starts a single-node broker.
     *
     * @param stores opens a checkpoint store after the data directory has been locked
     * @throws StartupException if the broker cannot start; the message gives the cause
     */
    public static Broker open(BrokerConfig config, BrokerPlatform platform, CheckpointStore.Opener stores) {
        return BrokerAssembly.open(config, platform, stores, Optional.empty());
    }

    /**
     * Opens the data directory, recovers its contents and starts the broker of a cluster node. If the node previously
     * ran without a cluster, its existing data becomes the cluster's initial state.
     */
    public static Broker open(
            BrokerConfig config, BrokerPlatform platform, CheckpointStore.Opener stores, NodeMembership membership) {
        return BrokerAssembly.open(config, platform, stores, Optional.of(membership));
    }

    public MemoryBudget memory() {
        return memory;
    }

    public Topics topics() {
        return topics;
    }

    public Publisher publisher() {
        return publisher;
    }

    public BatchPublisher batchPublisher() {
        return batchPublisher;
    }

    public MessageFetcher reader() {
        return reader;
    }

    public KafkaLogs kafkaLogs() {
        return kafkaLogs;
    }

    public Searches searches() {
        return searches;
    }

    public Sampler sampler() {
        return sampler;
    }

    public Clients clients() {
        return clients;
    }

    public Groups groups() {
        return groups;
    }

    public Consumers consumers() {
        return consumers;
    }

    public Queues queues() {
        return queues;
    }

    public Connections connections() {
        return connections;
    }

    public TransactionOperations transactions() {
        return transactions;
    }

    /** Returns whether the group is a queue group, according to this node's possibly stale state. */
    public boolean isQueueGroup(String name) {
        return shards.state().settings(name).isQueue();
    }

    /**
     * Returns whether the group exists in this node's state. That state can lag, so the result may be false for a group
     * that other nodes already know.
     */
    public boolean knowsGroup(String name) {
        return shards.state().hasGroup(name);
    }

    public BrokerStatus status() {
        return status;
    }

    public RetentionHold retentionHold() {
        return new RetentionHold(shards);
    }

    public Snapshots snapshots() {
        return snapshots;
    }

    public TierStatus tierStatus() {
        return tiering.status();
    }

    public Compaction compaction() {
        return compaction;
    }

    public Shredder shredder() {
        return shredder;
    }

    /** Returns the store of users, tokens and access rules. */
    public AccessEntries accessEntries() {
        return accessEntries;
    }

    /** Returns this node's view of which node leads the catalog shard. A node that is not in a cluster always leads. */
    public Leadership leadership() {
        return leadership;
    }

    /** Returns this node's view of which node leads each shard, in shard order. The catalog shard comes first. */
    public List<Leadership> leaderships() {
        return shards.all().stream().map(Shard::leadership).toList();
    }

    public Router router() {
        return router;
    }

    /**
     * Returns whether all the topics exist in this node's state. That state can lag, so the result may be false for
     * topics that other nodes already know.
     */
    public boolean knowsTopics(List<String> names) {
        return names.stream().allMatch(name -> shards.state().topic(name).isPresent());
    }

    /**
     * Returns true if the work of coordinating consumer groups is spread over the leaders of all shards. Returns false
     * if the leader of the catalog shard coordinates every group.
     */
    public boolean distributesCoordinators() {
        return shards.distributesCoordinators();
    }

    /**
     * Returns a future that completes when this node has caught up: it has applied every write that was acknowledged
     * anywhere in the cluster before this call. The future completes immediately on a single node, and fails if a shard
     * cannot commit.
     */
    public CompletableFuture<Void> caughtUp() {
        return shards.caughtUp();
    }

    public ClusterOperations cluster() {
        return cluster;
    }

    public BrokerClock clock() {
        return clock;
    }

    /**
     * Prepares for shutdown. Marks the node as not ready, transfers its shard leaderships to other nodes, and ends all
     * subscriptions and long polls. From then on, new subscriptions are rejected and fetches no longer wait. Other
     * operations keep working.
     */
    public void drain() {
        status.markClosing();
        connections.drain();
        membership.ifPresent(NodeMembership::drain);
        reader.drain();
        kafkaLogs.drain();
        searches.drain();
        consumers.drain();
        queues.dispatchers()
                .endAll(BrokerException.shuttingDown("receive from another node, or retry after the restart"));
    }

    /** Returns a future that completes when {@link #drain} has notified every subscriber. */
    public CompletableFuture<Void> drained() {
        return consumers.drained();
    }

    /**
     * Ends all subscriptions, completes submitted commands, takes a final checkpoint to speed up the next start, and
     * releases all resources. Idempotent.
     *
     * @throws IOException if closing fails or times out; the data directory then stays locked, because a thread may
     *     still be writing to it
     */
    @Override
    public void close() throws IOException {
        if (!isClosed.getAndSet(true)) {
            Deadlines.run("closing the broker", CLOSE_TIMEOUT, this::closeInOrder);
        }
    }

    private void closeInOrder() throws IOException {
        snapshots.stop();
        tiering.close();
        drain();
        threads.stopMaintenance();
        compaction.close();
        for (Shard shard : shards.all()) {
            shard.journal().drain();
        }
        for (Shard shard : shards.all()) {
            close(shard.data());
        }
        if (objectStore.isPresent()) {
            objectStore.get().close();
        }
        threads.stop();
        directory.close();
    }

    private static void close(ShardData data) throws IOException {
        try {
            if (data.journal().isHealthy()) {
                data.checkpoint();
            }
        } catch (IOException e) {
            LOG.log(Level.WARNING, "The final checkpoint failed; the next start replays the journal instead", e);
        }
        data.close();
    }
}
