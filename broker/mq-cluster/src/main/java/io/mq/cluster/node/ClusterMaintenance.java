package io.mq.cluster.node;

import io.mq.cluster.election.ElectionDiagnosis;
import io.mq.cluster.node.ReplicaMaintenance.Availability;
import io.mq.cluster.peer.ClusterConfig;
import io.mq.cluster.peer.ClusterIdentity;
import io.mq.cluster.peer.ClusterIdentity.Standing;
import io.mq.cluster.peer.NodeInfo;
import io.mq.cluster.peer.PeerStates;
import io.mq.cluster.peer.Peers;
import io.mq.cluster.ratis.RatisConnections;
import io.mq.cluster.ratis.RatisNode;
import io.mq.cluster.ratis.ShardStatus;
import io.mq.cluster.shard.ShardComponents;
import io.mq.cluster.upgrade.TooOldException;
import io.mq.core.broker.SignInGuard;
import io.mq.core.cluster.ClusterStatistics;
import io.mq.core.command.FeatureLevels;
import io.mq.core.config.SocketAddresses.HostAndPort;
import io.mq.core.file.FsyncLatency;
import io.mq.core.storage.directory.DataDirectory;
import io.mq.core.task.BackgroundTask;
import io.mq.core.tls.LiveCertificates;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * A node's cluster maintenance task, which runs several times a second and whenever the cluster changes. It forms or
 * joins a cluster and maintains the node's replicas. On the cluster coordinator, it also proposes leaders and voters.
 *
 * <p>Confined to one thread, except for the status methods.
 */
final class ClusterMaintenance {

    private static final Logger LOG = System.getLogger(ClusterMaintenance.class.getName());

    private static final String WAS_REMOVED =
            "this node was removed from its cluster; stop it permanently, or start it with an empty data directory to add it again";

    private static final String FETCHING_SNAPSHOT =
            "this node is fetching a Raft snapshot, because the Raft log no longer has the entries that it missed";

    private static final String LOG_IS_GONE =
            "this node has lost its Raft log; start it with an empty data directory to fetch all data from the other nodes; if the majority is lost for good, run 'mq recover --data-dir DIR'";

    private final ClusterConfig config;
    private final DataDirectory directory;
    private final RatisNode ratis;
    private final List<ReplicaMaintenance> shards;
    private final RaftConnector connector;
    private final Peers peers;
    private final LeaderCoordinator coordinator;
    private final VoterCoordinator voters;
    private final RemovalDetector removal;
    private final MarkExchange marks;
    private final RollbackRecovery rollback;
    private final PeerStates peerStates;
    private final ElectionDiagnosis diagnosis;

    private Optional<String> fullVoter = Optional.empty();

    /** Readiness ends when no shard has a leader, which is just when the coordinator needs a node to nominate. */
    private boolean hasBeenReady;

    private volatile NodeInfo self;

    /** Empty until the node forms or joins a cluster. */
    private volatile Optional<ClusterIdentity> identity;

    private volatile String problem = "";
    private volatile String snapshotProblem = "";
    private volatile Optional<String> otherCluster = Optional.empty();
    private volatile Optional<String> missingSignIn = Optional.empty();
    private volatile int presentNodes;
    private volatile boolean isKeepingUp = true;

    ClusterMaintenance(
            ClusterConfig config,
            DataDirectory directory,
            NodeStartup startup,
            List<ShardComponents> shardComponents,
            BackgroundTask task,
            LongSupplier nanoClock) {
        this.config = config;
        this.directory = directory;
        this.ratis = startup.ratis();
        this.peers = startup.peers();
        this.shards = shardComponents.stream()
                .map(components -> new ReplicaMaintenance(components, peers, ratis.electionTimeout(), nanoClock))
                .toList();
        this.connector = new RaftConnector(
                new RatisConnections(ratis, shardComponents.get(0).shard()));
        this.self = startup.info();
        this.identity = startup.identity();
        this.coordinator = new LeaderCoordinator(peers, ratis.electionTimeout(), task, nanoClock);
        this.voters = new VoterCoordinator(config.replicationFactor(), peers, task, nanoClock);
        this.peerStates = new PeerStates(peers, nanoClock);
        this.diagnosis =
                ElectionDiagnosis.ofThisProcess(ratis.electionTimeout(), MaintenanceThread.TICK_MILLIS, nanoClock);
        this.removal = new RemovalDetector(nanoClock);
        this.marks = new MarkExchange(startup.rollbacks(), peers, nanoClock);
        this.rollback = new RollbackRecovery(startup.rollbacks(), removal, ratis, shards, this::changePeerId);
    }

    /** @param canServe whether this node has finished starting, and its storage is healthy enough for it to lead */
    void step(boolean canServe, FsyncLatency disk) throws IOException {
        diagnosis.beginStep(disk);
        // A node that is fetching a snapshot of any shard should lead no shard until it has finished.
        boolean isBehind = shards.stream().anyMatch(ReplicaMaintenance::isFetchingSnapshot);
        updateFitness(canServe && !isBehind);
        updateFeatureLevel();
        snapshotProblem = isBehind ? FETCHING_SNAPSHOT : "";
        List<NodeInfo> present = peers.present();
        presentNodes = present.size();
        if (identity.isEmpty()) {
            bootstrap(present);
        }
        if (identity.isPresent() && identity.get().standing() != Standing.REMOVED) {
            rollback.step(identity.get());
            participate(present, disk);
        }
        if (identity.isPresent() && identity.get().standing() == Standing.REMOVED) {
            problem = WAS_REMOVED;
        }
        // A leader that announced its readiness one step late could lose its shards to a follower.
        updateFitness(canServe && !isBehind);
        Map<String, Long> repeating = new LinkedHashMap<>();
        shards.forEach(shard ->
                shard.monitor().elections().lastRepeatNanos().ifPresent(nanos -> repeating.put(shard.shard(), nanos)));
        diagnosis.endStep(repeating);
    }

    private void announce(NodeInfo next) {
        self = next;
        peers.announce(next);
    }

    private void updateFitness(boolean canServe) {
        hasBeenReady |= isReady();
        boolean isFit = canServe && hasBeenReady && shards.stream().noneMatch(ReplicaMaintenance::isDown);
        if (self.isFit() != isFit) {
            LOG.log(
                    Level.INFO,
                    isFit
                            ? "This node is eligible for leadership"
                            : "This node is temporarily ineligible for leadership");
            announce(self.withFitness(isFit));
        }
    }

    private void updateFeatureLevel() {
        int reached =
                shards.stream().mapToInt(ReplicaMaintenance::featureLevel).min().orElseThrow();
        if (self.reachedLevel() != reached) {
            announce(self.withLevel(reached));
        }
    }

    /** Logs a failed maintenance run and records it as the node's current problem. The next periodic run retries. */
    void failed(Exception e) {
        String text = "cluster maintenance failed and will be retried: %s"
                .formatted(e.getMessage() == null ? e : e.getMessage());
        if (!text.equals(problem)) {
            problem = text;
            LOG.log(Level.WARNING, text, e);
        }
    }

    private void bootstrap(List<NodeInfo> present) throws IOException {
        // A node that is too old may have data or a cluster, of which this node learns nothing.
        BootstrapDecision step = peers.tooOld().isEmpty()
                ? BootstrapDecision.of(self, present, peers.unknown(), config)
                : new BootstrapDecision.Wait("this node waits until the nodes before mq 0.6.0 are upgraded or stopped");
        switch (step) {
            case BootstrapDecision.Form _ -> {
                UUID cluster = UUID.randomUUID();
                saveIdentity(
                        new ClusterIdentity(cluster, self.nodeId(), self.peerId(), Standing.FORMING, self.shards()));
                LOG.log(Level.INFO, "Forming cluster {0}", cluster);
            }
            case BootstrapDecision.Join(UUID cluster) -> {
                saveIdentity(
                        new ClusterIdentity(cluster, self.nodeId(), self.peerId(), Standing.JOINING, self.shards()));
                LOG.log(Level.INFO, "Joining cluster {0}", cluster);
            }
            case BootstrapDecision.Wait(String reason) -> {
                if (!reason.equals(problem)) {
                    problem = reason;
                    LOG.log(Level.INFO, "Not in a cluster yet: {0}", problem);
                }
            }
        }
    }

    /** Changes this node's cluster identity. The new identity is made durable before anything can depend on it. */
    private void saveIdentity(ClusterIdentity next) throws IOException {
        next.save(directory);
        identity = Optional.of(next);
    }

    private void changePeerId(ClusterIdentity next) throws IOException {
        saveIdentity(next);
        hasBeenReady = false;
        announce(self.withIdentity(next.cluster(), next.peerId()).withFitness(false));
    }

    private void participate(List<NodeInfo> present, FsyncLatency disk) throws IOException {
        ClusterIdentity current = identity.orElseThrow();
        if (rollback.isActive()) {
            return;
        }
        if (!ratis.isStarted()) {
            ratis.start(current.cluster());
        }
        List<NodeInfo> members =
                present.stream().filter(node -> node.isIn(current.cluster())).toList();
        for (ReplicaMaintenance shard : shards) {
            if (!shard.hasReplica()) {
                if (current.standing() == Standing.MEMBER) {
                    problem = LOG_IS_GONE;
                    coordinate(members, peerStates.poll(self, members, disk), Map.of(), disk);
                    return;
                }
                shard.createReplica(current.standing());
            }
        }
        if (self.cluster().isEmpty()) {
            // Announce the cluster only after its Raft groups exist, because the announcement makes other nodes try to
            // join those groups.
            announce(self.withCluster(current.cluster()));
        }
        reportOtherCluster(current, present);
        reportMissingSignIn(members);
        connector.updateAddresses(members);
        List<PeerStates.Sample> others = peerStates.poll(self, members, disk);
        if (removal.isRemoved() && !RemovalDetector.isStillNeeded(self, members, others)) {
            leave();
        } else {
            participate(current, members, others, disk);
        }
    }

    /** Nodes with data that start before they find each other form a cluster each, and clients could use both. */
    private void reportOtherCluster(ClusterIdentity current, List<NodeInfo> present) {
        Optional<String> found = present.stream()
                .filter(node -> node.cluster().isPresent() && !node.isIn(current.cluster()))
                .map(NodeInfo::nodeId)
                .sorted()
                .findFirst()
                .map(
                        "node '%s' belongs to another cluster, so it has other messages than this node; save those that you need from one of the two clusters, and start its nodes with empty data directories or other seeds"
                                ::formatted);
        if (!found.equals(otherCluster)) {
            found.ifPresent(text -> LOG.log(Level.WARNING, text));
        }
        otherCluster = found;
    }

    /**
     * The node keeps serving, because a running cluster is secured node by node, but does not start again like this.
     * Nodes of 0.6.0 do not tell whether they use sign-in.
     */
    private void reportMissingSignIn(List<NodeInfo> members) {
        Optional<String> found = members.stream()
                .filter(node -> config.signIn().isEmpty()
                        && node.usesSignIn()
                        && node.knownLevel() >= FeatureLevels.RELEASE_0_7)
                .map(NodeInfo::nodeId)
                .sorted()
                .findFirst()
                .map(
                        "node '%s' is secured, but sign-in is not configured on this node, so anyone can read the cluster's data here; restart it after 'mq secure --authority DIR', or with mq.access.sign-in as on the other nodes"
                                ::formatted);
        if (found.isPresent() && !found.equals(missingSignIn)) {
            LOG.log(Level.WARNING, found.get());
            try {
                SignInGuard.mark(directory.disk(), directory.root());
            } catch (IOException e) {
                LOG.log(Level.WARNING, "Cannot record that the cluster uses sign-in: {0}", e);
            }
        }
        missingSignIn = found;
    }

    private void participate(
            ClusterIdentity current, List<NodeInfo> members, List<PeerStates.Sample> others, FsyncLatency disk)
            throws IOException {
        problem = "";
        Map<String, ShardStatus> open = new TreeMap<>();
        for (ReplicaMaintenance shard : shards) {
            shard.step(self, members, others, disk, RollbackRecovery.mayJoin(current, shard.shard(), others))
                    .ifPresent(status -> open.put(shard.shard(), status));
        }
        boolean isLagging = shards.stream().anyMatch(ReplicaMaintenance::isLagging);
        boolean leadsAnyShard = shards.stream().anyMatch(ReplicaMaintenance::isLeading);
        shards.forEach(shard -> shard.setNodeLagging(isLagging, leadsAnyShard));
        isKeepingUp = !disk.isHung() && shards.stream().allMatch(ReplicaMaintenance::isFit);
        for (ReplicaMaintenance shard : shards) {
            Optional<ShardStatus> own = Optional.ofNullable(open.get(shard.shard()));
            shard.monitor().step(self.peerId(), isKeepingUp, diagnosis.wasPaused(), own, others);
            voters.setFindings(shard.shard(), shard.monitor().replication().findings());
            removal.step(current, shard.shard(), own, others);
        }
        fullVoter = open.values().stream()
                .flatMap(shard -> PeerStates.findFullVoter(others, members, shard).stream())
                .findFirst();
        marks.step(self, members, open);
        if (current.standing() != Standing.MEMBER
                && open.size() == shards.size()
                && open.entrySet().stream().allMatch(shard -> isAdded(shard.getKey(), shard.getValue(), others))) {
            saveIdentity(current.with(Standing.MEMBER));
        }
        connector.reconnectChanged(self, members, others);
        connector.connect(self, withReplicas(members, open));
        coordinate(members, others, open, disk);
    }

    private boolean isAdded(String shard, ShardStatus own, List<PeerStates.Sample> others) {
        return own.hasAdded(self.peerId())
                || (own.replicas().contains(self.peerId())
                        && PeerStates.statusAtLeader(others, shard, 0)
                                .filter(atLeader -> atLeader.hasAdded(self.peerId()))
                                .isPresent());
    }

    /** A node stays the coordinator when its own Raft logs close, so it then relies on the other nodes' reports. */
    private void coordinate(
            List<NodeInfo> members, List<PeerStates.Sample> others, Map<String, ShardStatus> open, FsyncLatency disk) {
        Map<String, ShardStatus> known = new TreeMap<>(PeerStates.newestShards(others));
        known.putAll(open);
        // The first node in this list is the cluster coordinator. A removed node that is still in the JGroups view
        // would do none of the coordinator's work.
        List<NodeInfo> replicaNodes = withReplicas(members, known);
        coordinator.setBalancing(!disk.wasRecentlySlow()
                && others.stream().allMatch(other -> other.state().reachesAll()));
        coordinator.step(self.nodeId(), replicaNodes, known);
        voters.step(self.nodeId(), replicaNodes, known);
    }

    private static List<NodeInfo> withReplicas(List<NodeInfo> members, Map<String, ShardStatus> shards) {
        return members.stream()
                .filter(node -> shards.values().stream()
                        .anyMatch(status -> status.replicas().contains(node.peerId())))
                .toList();
    }

    /** Returns a follower whose disk is full, and without which a shard has no majority. */
    Optional<String> fullVoter() {
        return fullVoter;
    }

    // --- requests from other threads, run on the maintenance thread ---

    void setDraining(boolean isDraining) {
        LOG.log(Level.INFO, isDraining ? "This node is draining" : "This node is no longer draining");
        announce(self.withDraining(isDraining));
    }

    void setKafkaAddress(Optional<HostAndPort> address) {
        announce(self.withKafka(address));
    }

    /** Records that this node was removed from the cluster, and stops Ratis. */
    void leave() throws IOException {
        if (identity.isPresent() && identity.get().standing() != Standing.REMOVED) {
            saveIdentity(identity.get().with(Standing.REMOVED));
            problem = WAS_REMOVED;
            LOG.log(Level.WARNING, WAS_REMOVED);
            shards.forEach(ReplicaMaintenance::clearLeader);
            ratis.close();
        }
    }

    /** Call this after the last step. */
    void close() {
        marks.close();
    }

    // --- called from any thread ---

    private boolean isRolledBack() {
        return rollback.isActive()
                || identity.filter(ClusterIdentity::isRejoining).isPresent();
    }

    NodeInfo self() {
        return self;
    }

    /** Returns the other nodes that lead a shard. They need not be in the JGroups view. */
    Stream<NodeInfo> otherLeaders() {
        return shards.stream().flatMap(shard -> shard.otherLeader().stream());
    }

    boolean isMember() {
        return identity.filter(known -> known.standing() == Standing.MEMBER).isPresent();
    }

    boolean reachesAll() {
        return peerStates.reachesAll();
    }

    boolean isKeepingUp() {
        return isKeepingUp;
    }

    /**
     * A shard without a leader affects all nodes alike. It leaves them ready, so that clients reach the other shards. Only
     * a member is ready, because a joining node cannot tell its removal from a failed addition, and would join again.
     */
    boolean isReady() {
        List<Availability> all =
                shards.stream().map(ReplicaMaintenance::availability).toList();
        return isMember()
                && problem.isEmpty()
                && !isRolledBack()
                && snapshotProblem.isEmpty()
                && all.contains(Availability.SERVING)
                && !all.contains(Availability.REPLICA_DOWN);
    }

    /** Returns distinct descriptions of the problems that keep this node from participating in the cluster. */
    List<String> problems() {
        if (problem.equals(WAS_REMOVED)) {
            return List.of(problem);
        }
        List<String> problems = Stream.concat(
                        Stream.of(isRolledBack() ? RollbackRecovery.PROBLEM : "", problem, snapshotProblem),
                        shards.stream().map(ReplicaMaintenance::problem))
                .filter(text -> !text.isEmpty())
                .distinct()
                .toList();
        return problems.isEmpty() && !isMember() ? List.of("this node is joining its cluster") : problems;
    }

    /** Returns the problems of whole shards or the cluster, which leave this node ready. */
    List<String> shardProblems() {
        return Stream.of(
                        peers.tooOld().stream().sorted().map(TooOldException::advice),
                        shards.stream().flatMap(shard -> shard.monitor().replication().report().problem().stream()),
                        Stream.of(diagnosis.problem(), otherCluster, missingSignIn)
                                .flatMap(Optional::stream))
                .flatMap(problems -> problems)
                .toList();
    }

    List<String> warnings() {
        return isMember() ? voters.warnings() : List.of();
    }

    ClusterStatistics statistics(int possibleLosses) {
        return new ClusterStatistics(
                presentNodes,
                possibleLosses,
                isRolledBack(),
                shards.stream().map(ReplicaMaintenance::statistics).toList(),
                config.certificates().map(LiveCertificates::expiresAt));
    }
}
