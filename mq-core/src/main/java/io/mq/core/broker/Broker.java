package io.mq.core.broker;

import io.mq.core.checkpoint.CheckpointStore;
import io.mq.core.cluster.ClusterOperations;
import io.mq.core.cluster.Leadership;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Deadlines;
import io.mq.core.error.StartupException;
import io.mq.core.memory.MemoryBudget;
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
 * The broker that every edge uses: what it can do, by subject.
 *
 * <p>Safe for use by any thread.
 */
public final class Broker implements Closeable {

    private static final Logger LOG = System.getLogger(Broker.class.getName());

    /** Leaves time for the last checkpoints on a slow disk. Without them, the next start replays the journal. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(60);

    private final DataDirectory directory;

    private final Shards shards;
    private final BrokerThreads threads;
    private final MemoryBudget memory;
    private final Topics topics;
    private final Publisher publisher;
    private final BatchPublisher batchPublisher;
    private final Reader reader;
    private final Searches searches;
    private final Sampler sampler;
    private final Groups groups;
    private final Consumers consumers;
    private final Queues queues;
    private final BrokerStatus status;
    private final AccessEntries accessEntries;
    private final Shredder shredder;
    private final Leadership leadership;
    private final ClusterOperations cluster;
    private final Optional<ClusterSeat> seat;

    private final AtomicBoolean isClosed = new AtomicBoolean();

    Broker(
            DataDirectory directory,
            Shards shards,
            BrokerThreads threads,
            MemoryBudget memory,
            Topics topics,
            Publisher publisher,
            BatchPublisher batchPublisher,
            Reader reader,
            Searches searches,
            Sampler sampler,
            Groups groups,
            Consumers consumers,
            Queues queues,
            BrokerStatus status,
            AccessEntries accessEntries,
            Shredder shredder,
            Leadership leadership,
            ClusterOperations cluster,
            Optional<ClusterSeat> seat) {
        this.directory = directory;
        this.shards = shards;
        this.threads = threads;
        this.memory = memory;
        this.topics = topics;
        this.publisher = publisher;
        this.batchPublisher = batchPublisher;
        this.reader = reader;
        this.searches = searches;
        this.sampler = sampler;
        this.groups = groups;
        this.consumers = consumers;
        this.queues = queues;
        this.status = status;
        this.accessEntries = accessEntries;
        this.shredder = shredder;
        this.leadership = leadership;
        this.cluster = cluster;
        this.seat = seat;
    }

    /**
     * Opens the data directory, recovers what is in it and starts.
     *
     * @param stores opens the checkpoint store in the locked data directory
     * @throws StartupException saying what stands in the way
     */
    public static Broker open(BrokerConfig config, BrokerPlatform platform, CheckpointStore.Opener stores) {
        return BrokerAssembly.open(config, platform, stores, Optional.empty());
    }

    /**
     * Opens the broker of a node that belongs to a cluster, as {@link #open(BrokerConfig, BrokerPlatform,
     * CheckpointStore.Opener)} does that of a single node. What the data directory of a single node holds is what the
     * cluster begins with.
     */
    public static Broker open(
            BrokerConfig config, BrokerPlatform platform, CheckpointStore.Opener stores, ClusterSeat seat) {
        return BrokerAssembly.open(config, platform, stores, Optional.of(seat));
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

    public Reader reader() {
        return reader;
    }

    public Searches searches() {
        return searches;
    }

    public Sampler sampler() {
        return sampler;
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

    /** As far as this node knows. */
    public boolean isQueueGroup(String name) {
        return shards.state().settings(name).isQueue();
    }

    /** Whether this node knows a group; another one may have answered already that it is there. */
    public boolean knowsGroup(String name) {
        return shards.state().hasGroup(name);
    }

    public BrokerStatus status() {
        return status;
    }

    public Shredder shredder() {
        return shredder;
    }

    /** Users, tokens and rules. */
    public AccessEntries accessEntries() {
        return accessEntries;
    }

    /** Which node of the cluster has the catalog; this one where there is no cluster. */
    public Leadership leadership() {
        return leadership;
    }

    /** Which nodes lead the shards, in their order; the first is that of {@link #leadership}. */
    public List<Leadership> leaderships() {
        return shards.all().stream().map(Shard::leadership).toList();
    }

    /**
     * Which node serves the readers of a group.
     *
     * @param name of the group, or of the topic of who reads alone
     */
    public Leadership home(String name) {
        return shards.home(name).leadership();
    }

    /** Whether this node knows all of these topics; another one may have answered already that they are there. */
    public boolean knowsTopics(List<String> names) {
        return names.stream().allMatch(name -> shards.state().topic(name).isPresent());
    }

    /** Whether {@link #home} depends on the name. */
    public boolean spreadsReaders() {
        return shards.spreadsReaders();
    }

    /** Whether this node sends its clients' consumers all messages itself, and asks their homes only what they are to read. */
    public boolean feedsConsumers() {
        return takesMessagesAnywhere() && consumers.feedsAll();
    }

    /** Whether this node takes messages also where it does not lead; else they are for {@link #leadership}'s leader. */
    public boolean takesMessagesAnywhere() {
        return shards.count() > 1
                && seat.filter(ClusterSeat::isMember).isPresent()
                && shards.all().stream().allMatch(shard -> shard.journal().isHealthy());
    }

    /**
     * Completes when this node has applied everything that was acknowledged by any node before; at once where there is no
     * other. Fails where a shard commits nothing.
     */
    public CompletableFuture<Void> caughtUp() {
        return shards.caughtUp();
    }

    public ClusterOperations cluster() {
        return cluster;
    }

    /**
     * Says in its health that this broker is going, has another node lead where there is one, ends all subscriptions and
     * all waiting for messages, and takes no new ones; everything else goes on.
     */
    public void drain() {
        status.closing();
        seat.ifPresent(ClusterSeat::drain);
        reader.drain();
        searches.drain();
        consumers.drain();
        queues.dispatchers().endAll(BrokerException.shuttingDown("receive elsewhere or after its restart"));
    }

    /** Completes when {@link #drain} has told the last subscriber. */
    public CompletableFuture<Void> drained() {
        return consumers.drained();
    }

    /**
     * Ends all subscriptions, finishes what was submitted, takes a last checkpoint, so that the next start is quick, and
     * closes everything. May be called twice.
     *
     * @throws IOException also where that takes too long; the data directory stays locked then, since something may still write to it
     */
    @Override
    public void close() throws IOException {
        if (!isClosed.getAndSet(true)) {
            Deadlines.run("closing the broker", CLOSE_TIMEOUT, this::closeInOrder);
        }
    }

    private void closeInOrder() throws IOException {
        drain();
        threads.stopUpkeep();
        for (Shard shard : shards.all()) {
            shard.journal().drain();
        }
        for (Shard shard : shards.all()) {
            close(shard.data());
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
            LOG.log(Level.WARNING, "No last checkpoint; the next start replays the journal instead", e);
        }
        data.close();
    }
}
