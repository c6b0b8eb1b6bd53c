package io.mq.core.broker;

import io.mq.core.checkpoint.CheckpointStore;
import io.mq.core.cluster.ClusterOperations;
import io.mq.core.cluster.Leadership;
import io.mq.core.command.Levels;
import io.mq.core.delivery.AppendWaiters;
import io.mq.core.delivery.DeliveryContext;
import io.mq.core.delivery.FairExecutor;
import io.mq.core.delivery.SliceOpener;
import io.mq.core.delivery.Subscriptions;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.journal.Journal;
import io.mq.core.journal.RaftJournalConfig;
import io.mq.core.memory.MemoryBudget;
import io.mq.core.memory.Share;
import io.mq.core.overview.Gauges;
import io.mq.core.overview.Sampler;
import io.mq.core.overview.Timeline;
import io.mq.core.queue.Queues;
import io.mq.core.queue.StateMemory;
import io.mq.core.seal.Keyring;
import io.mq.core.search.Searches;
import io.mq.core.state.StateListener;
import io.mq.core.state.StateView;
import io.mq.core.storage.DataDirectory;
import io.mq.core.storage.Scrubber;
import io.mq.core.storage.ShardDirectory;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Creates the components of a broker in dependency order and wires them together. */
final class BrokerAssembly {

    private static final Logger LOG = System.getLogger(BrokerAssembly.class.getName());

    private final BrokerConfig config;
    private final BrokerPlatform platform;
    private final DataDirectory directory;
    private final BrokerThreads threads;
    private final Optional<ClusterSeat> seat;
    private final Keyring keyring;
    private final MemoryBudget memory;
    private final RecoveryMemory recoveryMemory;
    private final Figures figures = new Figures();
    private final Damage damage = new Damage();

    /** The checkpoint stores opened so far. They are closed if startup fails. */
    private final List<CheckpointStore> stores = new ArrayList<>();

    /** Null until the data of all shards has been recovered. */
    private MetadataMemory metadata;

    private BrokerAssembly(
            BrokerConfig config, BrokerPlatform platform, DataDirectory directory, Optional<ClusterSeat> seat) {
        this.seat = seat;
        this.config = config;
        this.platform = platform;
        this.directory = directory;
        this.memory = new MemoryBudget(config.memory());
        this.threads = BrokerThreads.start(config.deliveryThreads(), memory.account(Share.LARGE_READS));
        // Charge the tail cache's whole share up front. The cache fills up after a few batches and evicts entries to
        // stay within its size.
        memory.account(Share.TAIL_CACHE).charge(config.memory().of(Share.TAIL_CACHE));
        this.recoveryMemory = new RecoveryMemory(config.memory().heapBytes());
        this.keyring = Keyring.of(config.masterKeys(), platform.random());
    }

    static Broker open(
            BrokerConfig config, BrokerPlatform platform, CheckpointStore.Opener stores, Optional<ClusterSeat> seat) {
        DataDirectory directory = DataDirectory.open(
                platform.disk(),
                config.dataDirectory(),
                platform.newNodeId(),
                platform.clock().instant());
        BrokerAssembly assembly = new BrokerAssembly(config, platform, directory, seat);
        try {
            return assembly.assemble(stores);
        } catch (IOException | RuntimeException e) {
            assembly.threads.stop();
            assembly.stores.forEach(BrokerAssembly::closeQuietly);
            closeQuietly(directory);
            throw asStartupException(e, config);
        }
    }

    private static StartupException asStartupException(Exception e, BrokerConfig config) {
        return e instanceof StartupException startup
                ? startup
                : new StartupException(
                        StartupFailure.DATA_DIRECTORY_UNUSABLE,
                        "cannot open the data directory %s: %s".formatted(config.dataDirectory(), e.getMessage()),
                        e);
    }

    private static void closeQuietly(Closeable closeable) {
        try {
            closeable.close();
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "Could not close a resource after a failed start", e);
        }
    }

    private Broker assemble(CheckpointStore.Opener opener) throws IOException {
        seat.ifPresent(taken -> taken.hasMasterKeys(keyring.masterKeyIds()));
        List<StateChangeRelay> relays = new ArrayList<>();
        List<ShardData> recovered = new ArrayList<>();
        for (int shard = 0; shard < shardCount(); shard++) {
            StateChangeRelay relay = new StateChangeRelay(shard == 0, figures, keyring, threads.upkeep());
            relays.add(relay);
            recovered.add(data(shard, opener, relay));
        }
        metadata =
                new MetadataMemory(recovered.stream().map(ShardData::state).toList(), memory.account(Share.METADATA));
        List<Shard> opened = new ArrayList<>();
        for (int shard = 0; shard < shardCount(); shard++) {
            ShardData data = recovered.get(shard);
            Journal journal =
                    new BudgetedJournal(data.journal(), data.state(), memory.account(Share.JOURNAL), metadata);
            opened.add(new Shard(shard, data, journal, leadership(shard), new Barriers(data.journal())));
        }
        Shards shards = new Shards(opened, seat.isPresent());
        DeliveryContext delivery = deliveryContext(shards.state());
        GroupSequencer sequencer = new GroupSequencer();
        GroupStarter starter = new GroupStarter(shards, delivery, sequencer);
        GroupHomes homes = new GroupHomes(shards, platform.nanoClock());
        Subscriptions subscriptions = new Subscriptions(
                shards.state(),
                delivery,
                config.delivery(),
                memory.account(Share.CONNECTIONS),
                starter,
                new PartitionAssigner(shards, homes),
                homes,
                platform.clock());
        return assemble(shards, relays, subscriptions, delivery, sequencer, starter, homes);
    }

    private int shardCount() {
        return seat.map(ClusterSeat::shards).orElse(1);
    }

    private Leadership leadership(int shard) {
        return seat.map(taken -> taken.leadership(shard)).orElse(platform.leadership());
    }

    private ShardData data(int shard, CheckpointStore.Opener opener, StateListener listener) throws IOException {
        ShardDirectory place = directory.shard(shard);
        CheckpointStore store = opener.open(place.checkpoint());
        stores.add(store);
        ShardData.Platform dataPlatform = platform.data(threads, keyring);
        return ShardData.open(
                config.data().share(shardCount()),
                dataPlatform,
                place,
                store,
                journals(shard, dataPlatform),
                recoveryMemory,
                state -> listener);
    }

    private JournalSource journals(int shard, ShardData.Platform dataPlatform) throws IOException {
        if (shard > 0) {
            return shared(seat.orElseThrow(), shard, dataPlatform);
        }
        FileJournalSource single = new FileJournalSource(
                config.data().journal(), dataPlatform, directory.shard(shard).journal(), platform.listener());
        return seat.isEmpty()
                ? single
                : new GrownJournalSource(
                        single,
                        shared(seat.get(), shard, dataPlatform),
                        !directory.disk().list(directory.raft()).isEmpty());
    }

    private RaftJournalSource shared(ClusterSeat taken, int shard, ShardData.Platform dataPlatform) {
        RaftJournalConfig shared = config.raftJournal(shardCount());
        return new RaftJournalSource(
                shared,
                platform.listener(),
                checkpoint -> taken.log(directory, shard, checkpoint, shared.largestEntryBytes()),
                dataPlatform.threads());
    }

    private DeliveryContext deliveryContext(StateView state) {
        return new DeliveryContext(
                new FairExecutor(threads.delivery()),
                new AppendWaiters(),
                platform.clock(),
                platform.nanoClock(),
                new CountingListener(figures, platform.listener()),
                damage::found,
                new SliceOpener(id -> keyring.cipher(state.requireKey(id))),
                memory.account(Share.BATCH_CACHE));
    }

    private Broker assemble(
            Shards shards,
            List<StateChangeRelay> relays,
            Subscriptions subscriptions,
            DeliveryContext delivery,
            GroupSequencer sequencer,
            GroupStarter starter,
            GroupHomes homes)
            throws IOException {
        DiskSpace diskSpace = new DiskSpace(
                directory,
                config.freeBytesMin(),
                () -> shards.all().stream().anyMatch(shard -> shard.state().isStalled()));
        diskSpace.refresh();
        TopicSpread spread = new TopicSpread(shards);
        GroupRegistry registry = new GroupRegistry(shards, platform.clock());
        BatchSealer sealer = new BatchSealer(keyring);
        SealKeeper seals = new SealKeeper(
                shards,
                keyring,
                sealer,
                masterKeyId -> seat.isEmpty() || seat.get().isMasterKeyKnownToAll(masterKeyId));
        LevelKeeper levels = new LevelKeeper(
                shards,
                level -> seat.isEmpty() || seat.get().isKnownToAll(level),
                config.upgradeDelay(),
                // If a master key is configured, skip the upgrade delay. Otherwise messages would be stored unencrypted
                // until the delay ends.
                keyring.masterKeyId().isPresent() ? Levels.SECURITY : Levels.FIRST,
                platform.nanoClock());
        Topics topics =
                new Topics(shards, spread, seals, levels, config.limits(), config.segmentBytes(), platform.clock());
        StateMemory queueMemory = new StateMemory(shards.state(), memory.account(Share.QUEUE_STATE));
        Appender appender = new Appender(
                shards,
                queueMemory,
                sealer,
                seat.isPresent() ? Durability.REPLICATED : Durability.FSYNCED,
                diskSpace,
                figures,
                platform.listener(),
                platform.clock(),
                platform.nanoClock());
        Publisher publisher = new Publisher(topics, shards, appender, config.limits());
        GroupRoster roster = new GroupRoster(shards, subscriptions, config.limits(), sequencer);
        GroupConfigurer configurer = new GroupConfigurer(shards, roster, subscriptions, starter, platform.clock());
        Queues queues = new Queues(
                new QueueShards(shards, topics, publisher, appender, homes, starter, configurer),
                shards.state(),
                delivery,
                config.delivery(),
                queueMemory,
                memory.account(Share.BACKGROUND),
                platform.random());
        topics.beforeDeletion(queues.keeper()::prepareDeletion);
        Groups groups = new Groups(
                shards,
                subscriptions,
                delivery,
                config.limits(),
                platform.clock(),
                sequencer,
                roster,
                configurer,
                queues);

        relays.forEach(relay -> relay.connect(shards.state(), subscriptions, queues.dispatchers()));
        if (seat.isPresent()) {
            seat.get().opened(shards.all().stream().map(Shard::data).toList());
        }
        homes.follow(subscriptions);
        Scrubber scrubber = new Scrubber(() -> List.copyOf(shards.state().logs()), damage::found);

        if (seat.isEmpty()) {
            seals.begin(levels);
        }
        Upkeep upkeep = new Upkeep(
                config.upkeep(),
                shards,
                spread,
                registry,
                levels,
                seals,
                subscriptions,
                queues,
                diskSpace,
                figures,
                scrubber,
                platform.listener(),
                platform.clock(),
                platform.nanoClock());
        upkeep.startOn(threads.upkeep());
        Upkeep.repeat(threads.upkeep(), "measurement of metadata", Duration.ofSeconds(1), () -> {
            metadata.measure();
            if (metadata.isNearlyFull()) {
                roster.forgetSomeIdle();
            }
        });
        BrokerStatus status = new BrokerStatus(
                config, directory, shards, subscriptions, queues, diskSpace, figures, damage, scrubber, seals, seat);
        ClusterOperations cluster = seat.map(ClusterSeat::operations)
                .orElseGet(() -> new SingleNode(status, shards.catalog().state().level(), levels));
        BrokerGauges gauges = new BrokerGauges(shards, topics, groups, status, cluster, seat, platform.clock());
        seat.ifPresent(taken -> taken.serving(status, gauges::report));
        return new Broker(
                directory,
                shards,
                threads,
                memory,
                topics,
                publisher,
                new BatchPublisher(shards, appender, config.limits(), platform.clock()),
                new Reader(shards, delivery),
                new Searches(shards.state(), delivery, shards::caughtUp, threads.search(), threads.tail()),
                startSampler(status.nodeId(), gauges),
                groups,
                new Consumers(
                        shards,
                        homes,
                        subscriptions,
                        roster,
                        registry,
                        config.limits(),
                        status::nodeId,
                        platform.clock()),
                queues,
                status,
                new AccessEntries(shards.catalog()),
                new Shredder(shards, topics, seals, keyring),
                shards.catalog().leadership(),
                cluster,
                seat);
    }

    private Sampler startSampler(String nodeId, Gauges gauges) {
        Sampler sampler = new Sampler(nodeId, gauges, threads.sampler(), platform.clock(), platform.nanoClock());
        Upkeep.repeat(threads.sampler(), "metrics sampling", Timeline.STEP, sampler::step);
        return sampler;
    }
}
