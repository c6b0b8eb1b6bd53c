package io.mq.core.broker;

import io.mq.core.broker.metadata.MetadataMemory;
import io.mq.core.broker.repair.CorruptionReports;
import io.mq.core.broker.repair.SegmentRepairer;
import io.mq.core.broker.shard.Barriers;
import io.mq.core.broker.shard.BrokerPlatform;
import io.mq.core.broker.shard.BudgetedJournal;
import io.mq.core.broker.shard.DiskSpace;
import io.mq.core.broker.shard.FileJournalSource;
import io.mq.core.broker.shard.JournalSource;
import io.mq.core.broker.shard.LevelGate;
import io.mq.core.broker.shard.MigratingJournalSource;
import io.mq.core.broker.shard.RaftJournalSource;
import io.mq.core.broker.shard.RecoveryMemory;
import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.ShardData;
import io.mq.core.broker.shard.Shards;
import io.mq.core.broker.shard.TransactionMemory;
import io.mq.core.broker.tier.Tiering;
import io.mq.core.checkpoint.CheckpointStore;
import io.mq.core.cluster.Leadership;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.journal.Journal;
import io.mq.core.journal.RaftJournalConfig;
import io.mq.core.memory.Share;
import io.mq.core.objectstore.ObjectStore;
import io.mq.core.state.ShardState;
import io.mq.core.state.part.StateListener;
import io.mq.core.storage.directory.DataDirectory;
import io.mq.core.storage.directory.ShardDirectory;
import io.mq.core.storage.repair.Scrubber;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Recovers the shards and opens the object store. Remembers what it has opened, in case the start fails. */
final class StorageOpener {

    private static final Logger LOG = System.getLogger(StorageOpener.class.getName());

    private final NodeResources node;
    private final BrokerConfig config;
    private final BrokerPlatform platform;
    private final DataDirectory directory;
    private final Optional<NodeMembership> membership;
    private final RecoveryMemory recoveryMemory;

    private final List<CheckpointStore> stores = new ArrayList<>();
    private final List<ShardData> recovered = new ArrayList<>();
    private final List<LevelGate> gates = new ArrayList<>();
    private Optional<ObjectStore> objectStore = Optional.empty();

    /** Null until all shards have been recovered. */
    private Tiering tiering;

    /** Whether the state refers to no object yet. False until all shards have been recovered. */
    private volatile BooleanSupplier isStoreUnused = () -> false;

    StorageOpener(NodeResources node) {
        this.node = node;
        this.config = node.config();
        this.platform = node.platform();
        this.directory = node.directory();
        this.membership = node.membership();
        this.recoveryMemory = new RecoveryMemory(config.memory().heapBytes());
    }

    StorageParts open(CheckpointStore.Opener opener) throws IOException {
        objectStore = config.store().open(platform.disk(), () -> isStoreUnused.getAsBoolean(), node::cleanupTime);
        prepareDirectory();
        List<StateChangeRelay> relays = recoverShards(opener);
        List<ShardState> states = recovered.stream().map(ShardData::state).toList();
        MetadataMemory metadata = new MetadataMemory(states, node.account(Share.METADATA));
        TransactionMemory transactionMemory = new TransactionMemory(states, node.account(Share.TRANSACTIONS));
        Shards shards = budgetedShards(metadata, transactionMemory);
        isStoreUnused = () -> shards.catalog().state().store().lastSnapshot().isEmpty()
                && shards.state().logs().stream().allMatch(log -> log.tier().count() == 0);
        openTiering(shards);
        node.reserve().recovered();
        DiskSpace diskSpace = new DiskSpace(directory, config.freeBytesMin(), shards::isAnyStalled);
        diskSpace.refresh();
        CorruptionReports corruptionReports = new CorruptionReports(shards);
        return new StorageParts(
                shards,
                List.copyOf(gates),
                relays,
                metadata,
                transactionMemory,
                objectStore,
                tiering,
                diskSpace,
                corruptionReports,
                new Scrubber(() -> List.copyOf(shards.state().logs())),
                repairer(shards, corruptionReports, diskSpace));
    }

    /** Closes what has been opened so far, after a failed start. */
    void release() {
        Optional.ofNullable(tiering).ifPresent(StorageOpener::closeQuietly);
        recovered.forEach(StorageOpener::closeQuietly);
        // A recovered shard has closed its own store.
        stores.stream().skip(recovered.size()).forEach(StorageOpener::closeQuietly);
        objectStore.ifPresent(StorageOpener::closeQuietly);
    }

    static void closeQuietly(Closeable closeable) {
        try {
            closeable.close();
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "Could not close a resource after a failed start", e);
        }
    }

    private void prepareDirectory() throws IOException {
        DisposableFiles.releaseIfLow(directory, config).ifPresent(message -> LOG.log(Level.WARNING, message));
        if (membership.isPresent()) {
            membership.get().setMasterKeyIds(node.keyring().masterKeyIds());
            membership.get().identify(directory);
        }
        requireAllShards();
    }

    /** Refuses to serve only a part of a restored or recovered directory, which no cluster identity protects yet. */
    private void requireAllShards() throws IOException {
        List<ShardDirectory> stored = DataDirectory.shards(directory.disk(), directory.root());
        for (ShardDirectory shard : stored) {
            if (shard.shard() >= node.shardCount() && shard.lastCheckpoint().read() > 0) {
                throw new StartupException(
                        StartupFailure.BAD_CONFIGURATION,
                        "the data directory %s has %d shards, but this node would open only %d; start it as a cluster node, which may be the only one, with --cluster-addr HOST:7800 --cluster-shards %d"
                                .formatted(directory.root(), stored.size(), node.shardCount(), stored.size()));
            }
        }
    }

    private List<StateChangeRelay> recoverShards(CheckpointStore.Opener opener) throws IOException {
        List<StateChangeRelay> relays = new ArrayList<>();
        for (int shard = 0; shard < node.shardCount(); shard++) {
            StateChangeRelay relay = new StateChangeRelay(
                    shard == 0, node.counters(), node.keyring(), node.threads().maintenance());
            relays.add(relay);
            recovered.add(data(shard, opener, relay));
        }
        return relays;
    }

    private ShardData data(int shard, CheckpointStore.Opener opener, StateListener listener) throws IOException {
        ShardDirectory shardDirectory = directory.shard(shard);
        CheckpointStore store = opener.open(shardDirectory.checkpoint());
        stores.add(store);
        ShardData.Platform dataPlatform = platform.data(node.threads(), node.keyring());
        return ShardData.open(
                config.data().perShard(node.shardCount()),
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
        RaftJournalConfig raftConfig = config.raftJournal(node.shardCount());
        return new RaftJournalSource(
                raftConfig,
                platform.listener(),
                checkpoint -> nodeMembership.log(directory, shard, checkpoint, raftConfig.largestEntryBytes()),
                dataPlatform.threads());
    }

    private Shards budgetedShards(MetadataMemory metadata, TransactionMemory transactionMemory) {
        List<Shard> opened = new ArrayList<>();
        for (int shard = 0; shard < node.shardCount(); shard++) {
            ShardData data = recovered.get(shard);
            Journal journal = new BudgetedJournal(
                    data.journal(), data.state(), node.account(Share.JOURNAL), metadata, transactionMemory);
            opened.add(new Shard(shard, data, journal, leadership(shard, data), new Barriers(data.journal())));
        }
        return new Shards(
                opened,
                membership.isPresent(),
                platform.nanoClock(),
                node.memory().capacities());
    }

    private Leadership leadership(int shard, ShardData data) {
        if (membership.isEmpty()) {
            return platform.leadership();
        }
        NodeMembership cluster = membership.get();
        gates.add(new LevelGate(shard, data, cluster.leadership(shard), () -> cluster.levelOfPresentNodes(shard)));
        return gates.get(shard);
    }

    private void openTiering(Shards shards) throws IOException {
        Tiering.Config tierConfig = new Tiering.Config(
                directory.tierCache(),
                config.tierCacheBytes(),
                config.freeBytesMin(),
                node.keyring(),
                config.snapshots().cleanupInterval());
        tiering = Tiering.open(tierConfig, shards, platform.withClock(node::cleanupTime), objectStore);
    }

    private SegmentRepairer repairer(Shards shards, CorruptionReports corruptionReports, DiskSpace diskSpace) {
        return new SegmentRepairer(
                shards,
                corruptionReports,
                node.keyring(),
                objectStore,
                // The other half of the minimum is left for the journal and checkpoints.
                () -> diskSpace.usableBytes() - config.freeBytesMin() / 2,
                platform.nanoClock(),
                node.threads().repair());
    }
}
