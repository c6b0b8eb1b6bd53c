package io.mq.core.broker;

import io.mq.core.broker.backup.Snapshots;
import io.mq.core.broker.client.ClientRegistry;
import io.mq.core.broker.client.Clients;
import io.mq.core.broker.compaction.Compaction;
import io.mq.core.broker.connection.Connections;
import io.mq.core.broker.connection.Destinations;
import io.mq.core.broker.encryption.BatchEncryptor;
import io.mq.core.broker.encryption.EncryptionMaintenance;
import io.mq.core.broker.fetch.MessageFetcher;
import io.mq.core.broker.group.ConsumerAdmission;
import io.mq.core.broker.group.Consumers;
import io.mq.core.broker.group.GroupConfigurer;
import io.mq.core.broker.group.GroupLimiter;
import io.mq.core.broker.group.GroupRegistry;
import io.mq.core.broker.group.GroupSequencer;
import io.mq.core.broker.group.GroupStarter;
import io.mq.core.broker.group.Groups;
import io.mq.core.broker.group.PartitionAssigner;
import io.mq.core.broker.group.StallDetector;
import io.mq.core.broker.kafka.KafkaLogs;
import io.mq.core.broker.maintenance.BrokerMaintenance;
import io.mq.core.broker.metrics.CountingListener;
import io.mq.core.broker.metrics.TrafficCounters;
import io.mq.core.broker.publish.Appender;
import io.mq.core.broker.publish.BatchPublisher;
import io.mq.core.broker.publish.Deduplicator;
import io.mq.core.broker.publish.Durability;
import io.mq.core.broker.publish.Publisher;
import io.mq.core.broker.repair.CorruptionReports;
import io.mq.core.broker.repair.SegmentCopy;
import io.mq.core.broker.repair.SegmentRepairer;
import io.mq.core.broker.shard.Barriers;
import io.mq.core.broker.shard.BrokerPlatform;
import io.mq.core.broker.shard.BrokerThreads;
import io.mq.core.broker.shard.BudgetedJournal;
import io.mq.core.broker.shard.DiskSpace;
import io.mq.core.broker.shard.FeatureLevelUpgrader;
import io.mq.core.broker.shard.FileJournalSource;
import io.mq.core.broker.shard.JournalSource;
import io.mq.core.broker.shard.MetadataMemory;
import io.mq.core.broker.shard.MigratingJournalSource;
import io.mq.core.broker.shard.RaftJournalSource;
import io.mq.core.broker.shard.RecoveryMemory;
import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.ShardData;
import io.mq.core.broker.shard.Shards;
import io.mq.core.broker.shard.TransactionMemory;
import io.mq.core.broker.tier.Tiering;
import io.mq.core.broker.topic.Shredder;
import io.mq.core.broker.topic.TopicPropagator;
import io.mq.core.broker.topic.Topics;
import io.mq.core.broker.transaction.OffsetGuard;
import io.mq.core.broker.transaction.TransactionOperations;
import io.mq.core.broker.transaction.TransactionPlanner;
import io.mq.core.checkpoint.CheckpointStore;
import io.mq.core.cluster.BrokerClock;
import io.mq.core.cluster.ClusterOperations;
import io.mq.core.cluster.Leadership;
import io.mq.core.command.FeatureLevels;
import io.mq.core.delivery.AppendWaiters;
import io.mq.core.delivery.DeliveryContext;
import io.mq.core.delivery.FairExecutor;
import io.mq.core.delivery.LagScanner;
import io.mq.core.delivery.Subscriptions;
import io.mq.core.encryption.Keyring;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.file.DiskFullException;
import io.mq.core.journal.Journal;
import io.mq.core.journal.RaftJournalConfig;
import io.mq.core.memory.MemoryBudget;
import io.mq.core.memory.Share;
import io.mq.core.objectstore.ObjectStore;
import io.mq.core.overview.Gauges;
import io.mq.core.overview.Sampler;
import io.mq.core.overview.Timeline;
import io.mq.core.queue.Queues;
import io.mq.core.queue.StateMemory;
import io.mq.core.read.SliceDecryptor;
import io.mq.core.search.Searches;
import io.mq.core.state.ShardState;
import io.mq.core.state.StateView;
import io.mq.core.state.part.StateListener;
import io.mq.core.storage.DataDirectory;
import io.mq.core.storage.ReserveFile;
import io.mq.core.storage.Scrubber;
import io.mq.core.storage.ShardDirectory;
import io.mq.core.task.BackgroundTask;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Creates the components of a broker in dependency order and wires them together. */
final class BrokerAssembly {

    private static final Logger LOG = System.getLogger(BrokerAssembly.class.getName());

    private final BrokerConfig config;
    private final BrokerClock clock;

    /** Has the clock for timestamps. A component that lets anything expire gets {@link BrokerClock#earliest}. */
    private final BrokerPlatform platform;

    private final DataDirectory directory;
    private final ReserveFile reserve;
    private final BrokerThreads threads;
    private final Optional<NodeMembership> membership;
    private final Keyring keyring;
    private final MemoryBudget memory;
    private final RecoveryMemory recoveryMemory;
    private final TrafficCounters counters = new TrafficCounters();

    /** The checkpoint stores opened so far. They are closed if startup fails. */
    private final List<CheckpointStore> stores = new ArrayList<>();

    /** The shards recovered so far. They are closed if startup fails. */
    private final List<ShardData> recovered = new ArrayList<>();

    /** Tracks the memory that metadata uses. Null until all shards have been recovered. */
    private MetadataMemory metadata;

    private TransactionMemory transactionMemory;
    private CorruptionReports corruptionReports;

    /** Null until all shards have been recovered. */
    private Tiering tiering;

    private final Optional<ObjectStore> objectStore;

    /** Whether the state refers to no object yet. False until all shards have been recovered. */
    private volatile BooleanSupplier isStoreUnused = () -> false;

    private BrokerAssembly(
            BrokerConfig config,
            BrokerPlatform platform,
            DataDirectory directory,
            Optional<NodeMembership> membership) {
        this.membership = membership;
        this.config = config;
        this.clock = membership
                .map(node -> node.createClock(platform.clock(), platform.nanoClock()))
                .orElseGet(() -> BrokerClock.of(platform.clock()));
        this.platform = platform.withClock(clock.latest());
        this.directory = directory;
        this.reserve = new ReserveFile(directory, config.freeBytesMin());
        this.objectStore = config.store().open(platform.disk(), () -> isStoreUnused.getAsBoolean(), this::cleanupTime);
        this.memory = new MemoryBudget(config.memory());
        this.threads = BrokerThreads.start(config.deliveryThreads(), memory.account(Share.LARGE_READS));
        // The tail cache (the cache of the newest batches) fills up quickly and then stays at its size limit. So charge
        // its full size to the memory budget once, instead of tracking each entry.
        memory.account(Share.TAIL_CACHE).charge(config.memory().of(Share.TAIL_CACHE));
        this.recoveryMemory = new RecoveryMemory(config.memory().heapBytes());
        this.keyring = Keyring.of(config.masterKeys(), platform.random());
    }

    static Broker open(
            BrokerConfig config,
            BrokerPlatform platform,
            CheckpointStore.Opener stores,
            Optional<NodeMembership> membership) {
        DataDirectory directory = DataDirectory.open(
                platform.disk(),
                config.dataDirectory(),
                platform.newNodeId(),
                platform.clock().instant());
        BrokerAssembly assembly = null;
        try {
            assembly = new BrokerAssembly(config, platform, directory, membership);
            return assembly.assemble(stores);
        } catch (IOException | RuntimeException e) {
            if (assembly != null) {
                assembly.release();
            }
            closeQuietly(directory);
            throw asStartupException(e, config);
        }
    }

    private void release() {
        threads.stopMaintenance();
        Optional.ofNullable(tiering).ifPresent(BrokerAssembly::closeQuietly);
        recovered.forEach(BrokerAssembly::closeQuietly);
        // A recovered shard has closed its own store.
        stores.stream().skip(recovered.size()).forEach(BrokerAssembly::closeQuietly);
        objectStore.ifPresent(BrokerAssembly::closeQuietly);
        threads.stop();
    }

    private static StartupException asStartupException(Exception e, BrokerConfig config) {
        if (e instanceof DiskFullException) {
            return new StartupException(
                    StartupFailure.DISK_FULL, e.getMessage() + "; free some space and start again", e);
        }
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
        DisposableFiles.releaseIfLow(directory, config).ifPresent(message -> LOG.log(Level.WARNING, message));
        if (membership.isPresent()) {
            membership.get().setMasterKeyIds(keyring.masterKeyIds());
            membership.get().identify(directory);
        }
        requireAllShards();
        List<StateChangeRelay> relays = new ArrayList<>();
        for (int shard = 0; shard < shardCount(); shard++) {
            StateChangeRelay relay = new StateChangeRelay(shard == 0, counters, keyring, threads.maintenance());
            relays.add(relay);
            recovered.add(data(shard, opener, relay));
        }
        List<ShardState> states = recovered.stream().map(ShardData::state).toList();
        metadata = new MetadataMemory(states, memory.account(Share.METADATA));
        transactionMemory = new TransactionMemory(states, memory.account(Share.TRANSACTIONS));
        List<Shard> opened = new ArrayList<>();
        for (int shard = 0; shard < shardCount(); shard++) {
            ShardData data = recovered.get(shard);
            Journal journal = new BudgetedJournal(
                    data.journal(), data.state(), memory.account(Share.JOURNAL), metadata, transactionMemory);
            opened.add(new Shard(shard, data, journal, leadership(shard), new Barriers(data.journal())));
        }
        Shards shards = new Shards(opened, membership.isPresent(), platform.nanoClock());
        corruptionReports = new CorruptionReports(shards);
        isStoreUnused = () -> shards.catalog().state().store().lastSnapshot().isEmpty()
                && shards.state().logs().stream().allMatch(log -> log.tier().count() == 0);
        Tiering.Config tierConfig = new Tiering.Config(
                directory.tierCache(),
                config.tierCacheBytes(),
                config.freeBytesMin(),
                keyring,
                config.snapshots().cleanupInterval());
        tiering = Tiering.open(tierConfig, shards, platform.withClock(this::cleanupTime), objectStore);
        DeliveryContext delivery = deliveryContext(shards.state());
        GroupSequencer sequencer = new GroupSequencer();
        GroupStarter starter = new GroupStarter(shards, delivery, sequencer);
        ConsumerAdmission admission = new ConsumerAdmission(shards, platform.nanoClock());
        Subscriptions subscriptions = new Subscriptions(
                shards.state(),
                delivery,
                config.delivery(),
                memory.account(Share.CONNECTIONS),
                starter,
                new PartitionAssigner(shards, admission),
                admission,
                platform.clock());
        return assemble(shards, relays, subscriptions, delivery, sequencer, starter, admission);
    }

    /** Refuses to serve only a part of a restored or recovered directory, which no cluster identity protects yet. */
    private void requireAllShards() throws IOException {
        List<ShardDirectory> stored = DataDirectory.shards(directory.disk(), directory.root());
        for (ShardDirectory shard : stored) {
            if (shard.shard() >= shardCount() && shard.lastCheckpoint().read() > 0) {
                throw new StartupException(
                        StartupFailure.BAD_CONFIGURATION,
                        "the data directory %s has %d shards, but this node would open only %d; start it as a cluster node, which may be the only one, with --cluster-addr HOST:7800 --cluster-shards %d"
                                .formatted(directory.root(), stored.size(), shardCount(), stored.size()));
            }
        }
    }

    /** Returns the time for cleanups that need no leader. Nothing is old until the node has compared its clock. */
    private Instant cleanupTime() {
        return membership.map(NodeMembership::isClockSet).orElse(true)
                ? clock.earliest().instant()
                : Instant.EPOCH;
    }

    private int shardCount() {
        return membership.map(NodeMembership::shards).orElse(1);
    }

    private Leadership leadership(int shard) {
        return membership
                .map(nodeMembership -> nodeMembership.leadership(shard))
                .orElse(platform.leadership());
    }

    private ShardData data(int shard, CheckpointStore.Opener opener, StateListener listener) throws IOException {
        ShardDirectory shardDirectory = directory.shard(shard);
        CheckpointStore store = opener.open(shardDirectory.checkpoint());
        stores.add(store);
        ShardData.Platform dataPlatform = platform.data(threads, keyring);
        return ShardData.open(
                config.data().perShard(shardCount()),
                dataPlatform,
                shardDirectory,
                store,
                journals(shard, dataPlatform),
                recoveryMemory,
                state -> listener);
    }

    private JournalSource journals(int shard, ShardData.Platform dataPlatform) throws IOException {
        if (shard > 0) {
            return raftJournalSource(membership.orElseThrow(), shard, dataPlatform);
        }
        FileJournalSource single = new FileJournalSource(
                config.data().journal(), dataPlatform, directory.shard(shard).journal(), platform.listener());
        return membership.isEmpty()
                ? single
                : new MigratingJournalSource(
                        single,
                        raftJournalSource(membership.get(), shard, dataPlatform),
                        !directory.disk().list(directory.raft()).isEmpty());
    }

    private RaftJournalSource raftJournalSource(
            NodeMembership nodeMembership, int shard, ShardData.Platform dataPlatform) {
        RaftJournalConfig raftConfig = config.raftJournal(shardCount());
        return new RaftJournalSource(
                raftConfig,
                platform.listener(),
                checkpoint -> nodeMembership.log(directory, shard, checkpoint, raftConfig.largestEntryBytes()),
                dataPlatform.threads());
    }

    private SegmentRepairer repairer(Shards shards, DiskSpace diskSpace) {
        return new SegmentRepairer(
                shards,
                corruptionReports,
                keyring,
                objectStore,
                // The other half of the minimum is left for the journal and checkpoints.
                () -> diskSpace.usableBytes() - config.freeBytesMin() / 2,
                platform.nanoClock(),
                threads.repair());
    }

    private DeliveryContext deliveryContext(StateView state) {
        return new DeliveryContext(
                new FairExecutor(threads.delivery()),
                new AppendWaiters(),
                clock.earliest(),
                platform.nanoClock(),
                new CountingListener(counters, platform.listener()),
                corruptionReports::found,
                new SliceDecryptor(id -> keyring.cipher(state.requireKey(id))),
                memory.account(Share.BATCH_CACHE));
    }

    private Broker assemble(
            Shards shards,
            List<StateChangeRelay> relays,
            Subscriptions subscriptions,
            DeliveryContext delivery,
            GroupSequencer sequencer,
            GroupStarter starter,
            ConsumerAdmission admission)
            throws IOException {
        reserve.recovered();
        DiskSpace diskSpace = new DiskSpace(directory, config.freeBytesMin(), shards::isAnyStalled);
        diskSpace.refresh();
        TopicPropagator propagator = new TopicPropagator(shards);
        GroupRegistry registry = new GroupRegistry(shards, platform.clock());
        BatchEncryptor encryptor = new BatchEncryptor(keyring);
        EncryptionMaintenance encryption = new EncryptionMaintenance(
                shards,
                keyring,
                encryptor,
                masterKeyId -> membership.isEmpty() || membership.get().isMasterKeyKnownToAll(masterKeyId));
        FeatureLevelUpgrader levels = new FeatureLevelUpgrader(
                shards,
                level -> membership.isEmpty() || membership.get().isLevelSupportedByAll(level),
                config.upgradeDelay(),
                // A node with a master key cannot encrypt until the SECURITY feature level is reached. Pass that level
                // as required, so that the upgrader skips its usual delay. Otherwise messages would be stored
                // unencrypted during the delay.
                keyring.masterKeyId().isPresent() ? FeatureLevels.SECURITY : FeatureLevels.FIRST,
                platform.nanoClock());
        Topics topics = new Topics(
                shards,
                propagator,
                encryption,
                levels,
                config.limits(),
                config.topicDefaults(),
                config.segmentBytes(),
                objectStore.isPresent(),
                platform.clock());
        StateMemory queueMemory = new StateMemory(shards.state(), memory.account(Share.QUEUE_STATE));
        Deduplicator deduplicator = new Deduplicator(
                shards, memory.account(Share.METADATA), memory.account(Share.JOURNAL), clock.earliest());
        Appender appender = new Appender(
                shards,
                queueMemory,
                deduplicator,
                encryptor,
                membership.isPresent() ? Durability.REPLICATED : Durability.FSYNCED,
                diskSpace,
                counters,
                platform.listener(),
                platform.clock(),
                platform.nanoClock());
        Publisher publisher = new Publisher(topics, shards, appender, config.limits());
        GroupLimiter limiter = new GroupLimiter(shards, subscriptions, config.limits(), sequencer);
        GroupConfigurer configurer = new GroupConfigurer(shards, limiter, subscriptions, starter, platform.clock());
        SegmentRepairer repairer = repairer(shards, diskSpace);
        Queues queues = new Queues(
                new QueueShards(
                        shards,
                        topics,
                        publisher,
                        appender,
                        admission,
                        starter,
                        configurer,
                        List.of(repairer, tiering)),
                shards.state(),
                delivery,
                threads.search(),
                config.delivery(),
                queueMemory,
                memory.account(Share.BACKGROUND),
                platform.random());
        topics.beforeDeletion(queues.maintenance()::prepareDeletion);
        LagScanner scanner = new LagScanner(shards.state(), delivery, threads.search());
        BackgroundTask scan = shards.tasks().add("the lag of groups is not updated");
        scan.repeat(threads.sampler(), LagScanner.INTERVAL, () -> scan.start("filtered messages", scanner::advance));
        StallDetector stalls = new StallDetector(
                shards, queues.dispatchers(), scanner, config.stallWarning(), platform.clock(), platform.nanoClock());
        Groups groups = new Groups(
                shards,
                subscriptions,
                delivery,
                config.limits(),
                platform.clock(),
                sequencer,
                limiter,
                configurer,
                queues,
                scanner,
                stalls);
        if (config.servesKafka()) {
            groups.kafka().expectCoordinators();
        }

        BatchPublisher batchPublisher = new BatchPublisher(shards, appender, config.limits(), platform.clock());
        TransactionOperations transactions = new TransactionOperations(
                shards,
                new TransactionPlanner(shards, publisher, batchPublisher, appender, queueMemory),
                new OffsetGuard(shards, groups, subscriptions, sequencer),
                appender,
                transactionMemory,
                delivery::execute,
                platform);
        Snapshots snapshots = new Snapshots(
                config.snapshots(), tiering.store(), shards, platform, Version.current(), corruptionReports::found);
        relays.forEach(relay -> relay.connect(shards.state(), subscriptions, queues.dispatchers()));
        if (membership.isPresent()) {
            membership.get().opened(shards.all().stream().map(Shard::data).toList());
        }
        admission.watchLeadership(subscriptions);
        Scrubber scrubber = new Scrubber(() -> List.copyOf(shards.state().logs()));
        Optional<SegmentCopy.Replicas> replicas = membership.flatMap(NodeMembership::replicaSegments);
        tiering.store().ifPresent(store -> replicas.ifPresent(store.repair()::useReplicas));
        repairer.start(replicas);

        if (membership.isEmpty()) {
            encryption.enableAtStartup(levels);
        }
        BrokerMaintenance maintenance = new BrokerMaintenance(
                config.maintenance(),
                shards,
                propagator,
                registry,
                levels,
                encryption,
                subscriptions,
                queues,
                scanner,
                diskSpace,
                metadata,
                counters,
                scrubber,
                platform.listener(),
                clock.earliest(),
                platform.nanoClock());
        maintenance.startOn(threads.maintenance(), threads.fsyncs());
        Connections connections = new Connections(
                config.connections(),
                shards,
                levels,
                new Destinations(shards, topics, groups, starter),
                delivery::execute,
                platform);
        connections.startOn(threads.maintenance());
        deduplicator.startOn(threads.maintenance());
        shards.tasks().repeat(threads.maintenance(), "update of the reserve file", Duration.ofMillis(250), () -> {
            for (Shard shard : shards.all()) {
                if (diskSpace.isFull()) {
                    reserve.awaitingDeletion(shard.state().logs().expiredBytes());
                }
                if (shard.data().takeReserveRequest()) {
                    reserve.raftLogStopped();
                }
                if (shard.state().logs().takeTrimmed()) {
                    // Only a checkpoint deletes the trimmed segments.
                    reserve.topicTrimmed();
                    shard.data().checkpointer().requestCheckpoint();
                }
            }
            if (reserve.adjust(shards.state().topicCount())) {
                shards.all().forEach(shard -> shard.data().checkpointer().requestCheckpoint());
            }
        });
        shards.tasks().repeat(threads.maintenance(), "measurement of metadata", Duration.ofSeconds(1), () -> {
            metadata.measure();
            transactionMemory.measure();
            if (metadata.isNearlyFull()) {
                limiter.evictSomeIdle();
            }
        });
        snapshots.startOn(threads.maintenance(), diskSpace);
        BrokerStatus status = new BrokerStatus(
                config,
                directory,
                shards,
                subscriptions,
                queues,
                diskSpace,
                counters,
                corruptionReports,
                scrubber,
                encryption,
                membership,
                memory,
                platform.nanoClock());
        status.addProblemSource(() -> snapshots.status().problem().stream().toList());
        status.addProblemSource(() -> clock.problem().stream().toList());
        tiering.start(threads.maintenance(), diskSpace, corruptionReports::found);
        shards.tasks()
                .repeat(threads.maintenance(), "recovery of transactions", Duration.ofSeconds(1), transactions::step);
        status.addProblemSource(
                () -> transactions.monitor().unfinished().problem().stream().toList());
        ClusterOperations cluster = membership
                .map(NodeMembership::operations)
                .orElseGet(() -> new SingleNode(status, shards.catalog().state().level(), levels));
        BrokerGauges gauges = new BrokerGauges(
                shards,
                topics,
                groups,
                transactions.monitor(),
                status,
                cluster,
                membership,
                platform.clock(),
                memory.account(Share.METADATA).limit());
        membership.ifPresent(nodeMembership -> nodeMembership.serving(status, gauges::report));
        Compaction compaction = new Compaction(
                config.maintenance().compaction(),
                shards,
                keyring,
                memory.account(Share.COMPACTION),
                diskSpace,
                threads.cleaner(),
                platform);
        compaction.startOn(
                threads.maintenance(),
                clock.earliest(),
                status.nodeId(),
                membership.map(NodeMembership::operations).map(peers -> gauges::gather));
        return new Broker(
                directory,
                objectStore,
                shards,
                threads,
                memory,
                topics,
                publisher,
                batchPublisher,
                new MessageFetcher(shards, delivery),
                new KafkaLogs(shards, delivery, config.limits()),
                new Searches(
                        shards.state(),
                        delivery,
                        shards::caughtUp,
                        threads.search(),
                        threads.tail(),
                        config.tierCacheBytes()),
                startSampler(shards, status.nodeId(), gauges),
                startClients(shards, status.nodeId(), cluster),
                groups,
                new Consumers(
                        shards,
                        admission,
                        subscriptions,
                        limiter,
                        registry,
                        stalls,
                        config.limits(),
                        status::nodeId,
                        platform.clock()),
                queues,
                connections,
                transactions,
                status,
                new AccessEntries(shards.catalog()),
                new Shredder(shards, topics, encryption, keyring),
                snapshots,
                tiering,
                compaction,
                shards.catalog().leadership(),
                cluster,
                clock,
                membership);
    }

    private Clients startClients(Shards shards, String nodeId, ClusterOperations cluster) {
        ClientRegistry local = new ClientRegistry(
                nodeId, memory.account(Share.CONNECTIONS).limit(), platform.clock(), platform.nanoClock());
        shards.tasks().repeat(threads.sampler(), "sampling of clients", ClientRegistry.SAMPLE_INTERVAL, local::sample);
        return new Clients(local, membership.map(node -> node.shareClients(local)), cluster, threads.search());
    }

    private Sampler startSampler(Shards shards, String nodeId, Gauges gauges) {
        Sampler sampler = new Sampler(nodeId, gauges, threads.sampler(), platform.clock(), platform.nanoClock());
        shards.tasks().repeat(threads.sampler(), "metrics sampling", Timeline.STEP, sampler::step);
        return sampler;
    }
}
