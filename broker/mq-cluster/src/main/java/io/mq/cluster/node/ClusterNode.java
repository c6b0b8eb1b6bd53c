package io.mq.cluster.node;

import io.mq.cluster.admin.ClusterAdministrator;
import io.mq.cluster.clock.ClockMonitor;
import io.mq.cluster.clock.ClusterClock;
import io.mq.cluster.loss.LossMonitor;
import io.mq.cluster.peer.ClusterConfig;
import io.mq.cluster.peer.ClusterIdentity;
import io.mq.cluster.peer.ClusterIdentity.Standing;
import io.mq.cluster.peer.NodeInfo;
import io.mq.cluster.peer.NodeRequest;
import io.mq.cluster.peer.NodeState;
import io.mq.cluster.peer.Peers;
import io.mq.cluster.ratis.AdministrationRoute;
import io.mq.cluster.ratis.DamagedLogException;
import io.mq.cluster.ratis.ElectionTimeout;
import io.mq.cluster.ratis.ProposalOutcome;
import io.mq.cluster.ratis.ProposalRoute;
import io.mq.cluster.ratis.RatisConfig;
import io.mq.cluster.ratis.RatisNode;
import io.mq.cluster.ratis.ShardMembership;
import io.mq.cluster.ratis.ShardReplica;
import io.mq.cluster.rollback.RollbackDetector;
import io.mq.cluster.shard.ChecksumMonitor;
import io.mq.cluster.shard.ForwardedProposals;
import io.mq.cluster.shard.LocalShards;
import io.mq.cluster.shard.RaftSnapshotFetcher;
import io.mq.cluster.shard.RaftSnapshotServer;
import io.mq.cluster.shard.ReplicaLinks;
import io.mq.cluster.shard.ReplicaSegments;
import io.mq.cluster.shard.ShardComponents;
import io.mq.cluster.thread.ClusterThreads;
import io.mq.core.access.SignIn;
import io.mq.core.broker.BrokerStatus;
import io.mq.core.broker.NodeMembership;
import io.mq.core.broker.client.ClientPeers;
import io.mq.core.broker.client.ClientRegistry;
import io.mq.core.broker.group.IdleGroups;
import io.mq.core.broker.repair.SegmentCopy;
import io.mq.core.broker.shard.ShardData;
import io.mq.core.cluster.BrokerClock;
import io.mq.core.cluster.ClusterOperations;
import io.mq.core.cluster.ClusterStatistics;
import io.mq.core.cluster.KafkaDirectory;
import io.mq.core.cluster.KnownLeadership;
import io.mq.core.cluster.Leadership;
import io.mq.core.command.FeatureLevels;
import io.mq.core.command.LogPosition;
import io.mq.core.error.Deadlines;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.file.FsyncLatency;
import io.mq.core.journal.RaftLog;
import io.mq.core.overview.NodeReport;
import io.mq.core.storage.directory.DataDirectory;
import io.mq.core.task.BackgroundTask;
import io.mq.core.task.BackgroundTasks;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Connects the broker to its cluster. Creates the cluster components, and receives events from the broker, Ratis and
 * other nodes. {@link ClusterMaintenance} makes all decisions on a single maintenance thread. Work that can block for long
 * on the disk or on other nodes runs on separate threads.
 */
public final class ClusterNode implements NodeMembership, Closeable {

    private static final Logger LOG = System.getLogger(ClusterNode.class.getName());

    static final long TICK_MILLIS = 250;
    private static final long STOP_SECONDS = 5;

    /** How long a stopping node waits for forwarded proposals. Their leader may be stopping too. */
    private static final long FORWARDING_GRACE_SECONDS = 3;

    /**
     * The timeout for leaving the cluster. The executors are stopped one after another, so this exceeds the sum of
     * their stop timeouts.
     */
    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(30);

    private final ClusterConfig config;
    private final Peers.Connector connector;
    private final BooleanSupplier isApplicationStarted;
    private volatile List<KnownLeadership> leaderships = List.of();
    private final ScheduledThreadPoolExecutor ticks =
            new ScheduledThreadPoolExecutor(1, ClusterThreads.named("mq-cluster"));
    private final ExecutorService snapshots = Executors.newSingleThreadExecutor(ClusterThreads.named("mq-snapshot"));
    private final BackgroundTasks tasks = new BackgroundTasks(System::nanoTime);
    private final BackgroundTask task = tasks.add("cluster maintenance makes no progress");
    private final ClusterAdministrator administrator;
    private final List<ShardReplica> replicas = new ArrayList<>();

    private Set<Long> masterKeys = Set.of();
    private ClusterClock clock;
    private ClockMonitor clocks;
    private RollbackDetector rollbacks;
    private DataDirectory directory;
    private Optional<ClusterIdentity> identity;
    private NodeInfo initialInfo;
    private volatile RatisNode ratis;

    /** Initially empty, and set before this node answers other nodes. */
    private volatile LocalShards local = new LocalShards(List.of());

    private volatile BrokerStatus status;
    private volatile LossMonitor losses;
    private volatile Optional<ClientRegistry> clients = Optional.empty();
    private volatile Optional<IdleGroups> idleGroups = Optional.empty();
    private volatile Supplier<NodeReport> report = () -> new NodeReport(Map.of(), Map.of());

    /** This field and the next three are null until they are set during startup. */
    private volatile Peers peers;

    private volatile ClusterMaintenance maintenance;
    private volatile NodeRequestHandler requestHandler;
    private volatile ForwardedProposals proposals;

    private volatile Optional<LeadershipHandover> handover = Optional.empty();

    /** The reason why this node was rejected from the cluster, or an empty string. */
    private volatile String refusal = "";

    private volatile boolean isClosed;

    /** Creates a node that has started as soon as its broker serves. */
    public ClusterNode(ClusterConfig config, Peers.Connector connector) {
        this(config, connector, () -> true);
    }

    /**
     * @param connector discovers and connects to the other nodes
     * @param isApplicationStarted whether all listeners are open; until then, the node is given no shard
     */
    public ClusterNode(ClusterConfig config, Peers.Connector connector, BooleanSupplier isApplicationStarted) {
        this.config = config;
        this.connector = connector;
        this.isApplicationStarted = isApplicationStarted;
        this.administrator = new ClusterAdministrator(new ElectionTimeout(config.electionTimeout()));
    }

    // --- called before the shards are open ---

    @Override
    public String nodeId() {
        NodeInfo current = initialInfo;
        return current == null ? config.nodeId() : current.nodeId();
    }

    @Override
    public BrokerClock createClock(InstantSource system, LongSupplier nanoClock) {
        clock = new ClusterClock(system, nanoClock);
        clocks = new ClockMonitor(
                clock, (nodeId, timeout) -> peers.ask(nodeId, new NodeRequest.AskTime().encoded(), timeout));
        return clock;
    }

    @Override
    public void setMasterKeyIds(Set<Long> ids) {
        masterKeys = ids;
    }

    @Override
    public void identify(DataDirectory opened) throws IOException {
        directory = opened;
        identity = ClusterIdentity.load(opened, config);
        String givenId = config.nodeId().isEmpty() ? opened.nodeId() : config.nodeId();
        String nodeId = identity.map(ClusterIdentity::nodeId).orElse(givenId);
        String peerId = identity.map(ClusterIdentity::peerId).orElseGet(() -> ClusterIdentity.newPeerId(nodeId));
        rollbacks = RollbackDetector.open(
                opened.disk(), opened.raft(), peerId, new SecureRandom().nextLong(), InstantSource.system());
        OptionalInt count = identity.isPresent()
                ? OptionalInt.of(identity.get().shards())
                : ShardCount.findLocally(opened, config.shards());
        initialInfo = info(nodeId, peerId, false, count.orElse(1));
        if (count.isEmpty()) {
            // Only a node without data connects before its recovery, so "no data" is safe to announce.
            try {
                peers = connector.connect(config, initialInfo, new Handler());
            } catch (IOException e) {
                throw cannotListen(e);
            }
            count = OptionalInt.of(ShardCount.learn(peers, config));
        }
        leaderships =
                Stream.generate(KnownLeadership::new).limit(count.getAsInt()).toList();
    }

    private NodeInfo info(String nodeId, String peerId, boolean hasData, int shards) {
        return new NodeInfo(
                config.addresses(nodeId),
                peerId,
                identity.map(ClusterIdentity::cluster),
                config.address().toString(),
                config.raft().toString(),
                hasData,
                /* isDraining= */ false,
                /* isFit= */ false,
                shards,
                FeatureLevels.NEWEST,
                FeatureLevels.FIRST,
                masterKeys,
                Optional.empty(),
                config.replicationFactor(),
                config.signIn().filter(mode -> mode != SignIn.OFF).isPresent());
    }

    @Override
    public int shards() {
        return leaderships.size();
    }

    @Override
    public RaftLog.Opener log(DataDirectory opened, int shard, LogPosition checkpoint, int entryBytesMax) {
        if (shard == 0) {
            prepare(opened, !checkpoint.equals(LogPosition.START), entryBytesMax);
        }
        ShardReplica replica = new ShardReplica(ratis, Integer.toString(shard));
        replicas.add(replica);
        ReplicaLinks links = new ReplicaLinks(replica, () -> peers, () -> local.get(shard), snapshots, this::tickSoon);
        Optional<ProposalRoute> route = Optional.of(shards() > 1 ? links : new AdministrationRoute(links));
        return ratis.log(replica.shard(), checkpoint, links, route);
    }

    private void prepare(DataDirectory opened, boolean hasData, int entryBytesMax) {
        initialInfo = info(initialInfo.nodeId(), initialInfo.peerId(), hasData, shards());
        ratis = new RatisNode(
                new RatisConfig(
                        initialInfo.peerId(),
                        opened.raft(),
                        config.raft().host(),
                        config.raft().port(),
                        entryBytesMax,
                        shards(),
                        config.electionTimeout(),
                        config.certificates()),
                opened.disk());
        ratis.setRollbackCheck(rollbacks);
    }

    // --- called once the shards are open ---

    @Override
    public void opened(List<ShardData> shards) throws IOException {
        local = new LocalShards(IntStream.range(0, shards.size())
                .mapToObj(shard -> components(shard, shards.get(shard)))
                .toList());
        losses = LossMonitor.open(directory, local.all(), initialInfo.peerId(), () -> peers);
        requestHandler =
                new NodeRequestHandler(local.byName(), config.replicationFactor(), ratis.electionTimeout(), new Self());
        proposals = new ForwardedProposals(ratis, shards(), () -> status == null || !status.isDiskFull());
        // Connect to the other nodes before starting Ratis. Connecting detects a duplicate node id, and a node with a
        // duplicate id must never vote.
        Peers connected = connect();
        peers = connected;
        try {
            if (identity.isPresent() && identity.get().standing() != Standing.REMOVED) {
                ratis.start(identity.get().cluster());
            }
        } catch (DamagedLogException e) {
            connected.close();
            throw new StartupException(StartupFailure.CORRUPT_DATA, e.getMessage(), e);
        } catch (IOException | RuntimeException e) {
            connected.close();
            throw e;
        }
        maintenance = new ClusterMaintenance(
                config,
                directory,
                ratis,
                rollbacks,
                local.all(),
                connected,
                initialInfo,
                identity,
                task,
                System::nanoTime);
        handover = Optional.of(new LeadershipHandover(local.all(), connected, () -> new Self().setDraining(true)));
        losses.start(tasks, maintenance::self);
        administrator.connected(connected, maintenance::self);
        var unused = ticks.scheduleWithFixedDelay(this::tick, 0, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private ShardComponents components(int shard, ShardData data) {
        ShardReplica replica = replicas.get(shard);
        return new ShardComponents(
                replica,
                new ShardMembership(ratis, replica),
                leaderships.get(shard),
                data,
                new RaftSnapshotServer(data, System::nanoTime),
                new RaftSnapshotFetcher(
                        () -> peers,
                        replica.shard(),
                        directory.shard(shard),
                        data,
                        config.snapshotBytesPerSecond(),
                        System::nanoTime),
                ChecksumMonitor.open(
                        replica.shard(),
                        data,
                        () -> peers,
                        directory.shard(shard).diverged()),
                clocks);
    }

    @Override
    public void serving(BrokerStatus serving, Supplier<NodeReport> reporting) {
        status = serving;
        report = reporting;
        serving.addTasks(tasks);
        serving.addProblemSource(losses::problems);
        serving.addWarningSource(maintenance::warnings);
        serving.addProblemSource(maintenance::shardProblems);
        serving.addProblemSource(local::problems);
    }

    /** Lets tests delay one of this node's replicas. */
    ShardData data(int shard) {
        return local.get(shard).data();
    }

    private Peers connect() {
        try {
            ratis.requireFreePort();
            if (peers == null) {
                return connector.connect(config, initialInfo, new Handler());
            }
        } catch (IOException e) {
            throw cannotListen(e);
        }
        if (!refusal.isEmpty()) {
            throw new StartupException(StartupFailure.BAD_CONFIGURATION, refusal);
        }
        if (initialInfo.shards() > 1 || initialInfo.hasData()) {
            // Correct what this node announced before it had opened its shards.
            peers.announce(initialInfo);
        }
        return peers;
    }

    private StartupException cannotListen(IOException e) {
        return new StartupException(
                StartupFailure.ADDRESS_UNAVAILABLE,
                "this node cannot listen for cluster traffic at mq.cluster.addr=%s: %s; set an address of this machine where both the port and the next port are free"
                        .formatted(config.address(), e.getMessage()),
                e);
    }

    // --- the maintenance thread ---

    private void compareClocks() {
        clocks.step(peers.present().stream()
                .map(NodeInfo::nodeId)
                .filter(node -> !node.equals(nodeId()))
                .toList());
    }

    private void tick() {
        if (!isClosed) {
            task.attempt("the comparison of clocks", this::compareClocks);
            task.attempt("this node's replicas", this::step);
        }
    }

    /** The task reports only a hanging step. A failed one makes the node unready, because Raft may not be running. */
    private void step() {
        try {
            boolean isStarted = status != null && status.hasCurrentLevel() && isApplicationStarted.getAsBoolean();
            maintenance.step(
                    isStarted && isStorageHealthy(), status == null ? FsyncLatency.NONE : status.fsyncLatency());
            if (status != null) {
                status.setFullVoter(maintenance.fullVoter());
            }
            local.deleteUnusedSnapshots(snapshots);
        } catch (IOException | RuntimeException e) {
            maintenance.failed(e);
        }
    }

    /**
     * Returns whether this node can accept publishes and read its stored messages. Damage that all replicas share does
     * not count, because no node would then be eligible to lead or to replace a voter.
     */
    private boolean isStorageHealthy() {
        return !status.isDiskFull()
                && !status.hasRepairableDamage()
                && status.encryption().isReadable();
    }

    /** Leaves the cluster because another node has the same node id. */
    private void leave() {
        try {
            peers.close();
            if (ratis != null) {
                ratis.close();
            }
        } catch (IOException e) {
            LOG.log(Level.WARNING, "This node did not leave its cluster properly; stop it", e);
        }
    }

    private void tickSoon() {
        runOnMaintenanceThread(() -> {
            if (maintenance != null) {
                tick();
            }
        });
    }

    private void runOnMaintenanceThread(Runnable task) {
        try {
            ticks.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.log(Level.DEBUG, "Skipped a cluster task because the node is stopping", e);
        }
    }

    // --- threads that handle requests from other nodes ---

    private final class Handler implements Peers.Handler {

        @Override
        public void changed() {
            tickSoon();
        }

        @Override
        public byte[] answer(byte[] request) throws IOException {
            NodeRequest decoded = NodeRequest.decode(request);
            if (decoded instanceof NodeRequest.AskTime) {
                return clock.response();
            }
            if (requestHandler == null) {
                throw new IOException("the node is starting");
            }
            if (decoded instanceof NodeRequest.ExchangeMark exchange) {
                return rollbacks.exchange(exchange.peerId(), exchange.mark(), exchange.sender());
            }
            return requestHandler.answer(decoded);
        }

        @Override
        public void proposed(byte[] proposal, Consumer<byte[]> answer) {
            if (proposals == null) {
                answer.accept(ProposalOutcome.NOT_LEADING.encoded());
                return;
            }
            proposals.submit(proposal, answer);
        }

        @Override
        public void refused(String reason) {
            LOG.log(Level.ERROR, "This node no longer participates in the cluster: {0}", reason);
            isClosed = true;
            refusal = reason;
            leaderships.forEach(leadership -> leadership.update(false, Optional.empty()));
            runOnMaintenanceThread(ClusterNode.this::leave);
        }
    }

    private final class Self implements NodeRequestHandler.Node {

        @Override
        public NodeState state() {
            BrokerStatus current = status;
            return new NodeState(
                    current == null ? "" : current.version(),
                    current == null ? 0 : current.usableDiskBytes(),
                    Optional.ofNullable(current).map(BrokerStatus::delivery),
                    Optional.ofNullable(current).map(BrokerStatus::resources),
                    current == null ? problems() : current.health().problems(),
                    local.states(),
                    Optional.ofNullable(current).map(node -> node.fsyncLatency().worst()),
                    maintenance != null && maintenance.isKeepingUp(),
                    maintenance != null && maintenance.reachesAll(),
                    current != null && current.isDiskFull());
        }

        @Override
        public NodeReport report() {
            return report.get();
        }

        @Override
        public LossMonitor losses() {
            return losses;
        }

        @Override
        public IdleGroups idleGroups() throws IOException {
            return idleGroups.orElseThrow(() -> new IOException("the node is starting"));
        }

        @Override
        public ClientRegistry clients() throws IOException {
            return clients.orElseThrow(() -> new IOException("the node is starting"));
        }

        @Override
        public List<NodeInfo> present() {
            Peers current = peers;
            return current == null ? List.of() : current.present();
        }

        @Override
        public void setDraining(boolean isDraining) {
            runOnMaintenanceThread(() -> maintenance.setDraining(isDraining));
        }

        @Override
        public void removed(String peerId) {
            if (maintenance != null && peerId.equals(maintenance.self().peerId())) {
                runOnMaintenanceThread(this::leave);
            }
        }

        private void leave() {
            try {
                maintenance.leave();
            } catch (IOException e) {
                LOG.log(Level.WARNING, "Could not record that this node was removed; the write will be retried", e);
            }
        }
    }

    // --- called from any thread ---

    @Override
    public Leadership leadership(int shard) {
        return leaderships.get(shard);
    }

    @Override
    public boolean isMember() {
        ClusterMaintenance current = maintenance;
        return refusal.isEmpty() && current != null && current.isMember();
    }

    @Override
    public boolean isClockSet() {
        return clocks.isSet();
    }

    @Override
    public boolean isLevelSupportedByAll(int featureLevel) {
        return allNodesMatch(node -> node.knownLevel() >= featureLevel);
    }

    @Override
    public int levelOfPresentNodes() {
        Peers current = peers;
        return current == null || current.unknown() > 0
                ? 0
                : current.present().stream()
                        .mapToInt(NodeInfo::knownLevel)
                        .min()
                        .orElse(0);
    }

    @Override
    public boolean isMasterKeyKnownToAll(long masterKeyId) {
        return allNodesMatch(node -> node.masterKeys().contains(masterKeyId));
    }

    private boolean allNodesMatch(Predicate<NodeInfo> predicate) {
        Peers current = peers;
        return current != null && local.allNodesMatch(current.present(), predicate);
    }

    @Override
    public Optional<SegmentCopy.Replicas> replicaSegments() {
        return Optional.of(new ReplicaSegments(peers, local.all(), nodeId(), config.snapshotBytesPerSecond()));
    }

    @Override
    public ClusterOperations operations() {
        return administrator;
    }

    @Override
    public KafkaDirectory kafkaDirectory() {
        return new PeerListeners(peers, maintenance, this::runOnMaintenanceThread);
    }

    @Override
    public Map<String, NodeReport> fetchPeerReports() {
        return administrator.reportsOfOthers();
    }

    @Override
    public Optional<IdleGroups.Peers> shareIdleGroups(IdleGroups local) {
        idleGroups = Optional.of(local);
        return Optional.of(administrator::prune);
    }

    @Override
    public ClientPeers shareClients(ClientRegistry local) {
        clients = Optional.of(local);
        return administrator;
    }

    @Override
    public ClusterStatistics statistics() {
        ClusterMaintenance current = maintenance;
        return current == null
                ? new ClusterStatistics(0, 0, false, List.of(), Optional.empty())
                : current.statistics(losses.problems().size());
    }

    @Override
    public List<String> problems() {
        if (!refusal.isEmpty()) {
            return List.of(refusal);
        }
        ClusterMaintenance current = maintenance;
        return current == null ? List.of("this node is connecting to its cluster") : current.problems();
    }

    @Override
    public boolean isReady() {
        return refusal.isEmpty() && maintenance != null && maintenance.isReady();
    }

    @Override
    public void handOver() {
        handover.ifPresent(LeadershipHandover::runAndRedirect);
    }

    @Override
    public void drain() {
        handover.ifPresent(LeadershipHandover::run);
        isClosed = true;
        runOnMaintenanceThread(() -> {
            // Closing must not wait for the grace period.
            ticks.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
            var unused = ticks.schedule(local::stopForwarding, FORWARDING_GRACE_SECONDS, TimeUnit.SECONDS);
        });
    }

    /** Disconnects from the cluster. Call this after the broker is closed. */
    @Override
    public void close() throws IOException {
        isClosed = true;
        try {
            Deadlines.run("leaving the cluster", LEAVE_TIMEOUT, this::disconnect);
        } finally {
            if (ratis != null) {
                ratis.close();
            }
        }
    }

    private void disconnect() throws IOException {
        administrator.close();
        ClusterThreads.stop(ticks, STOP_SECONDS);
        if (peers != null) {
            peers.close();
        }
        if (losses != null) {
            losses.close();
        }
        ClusterThreads.stop(snapshots, STOP_SECONDS);
        if (maintenance != null) {
            maintenance.close();
        }
        local.closeSnapshots();
        if (proposals != null) {
            proposals.close();
        }
    }
}
