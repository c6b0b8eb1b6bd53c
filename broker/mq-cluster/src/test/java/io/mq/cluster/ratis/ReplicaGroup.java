package io.mq.cluster.ratis;

import static io.mq.core.error.ExpectedErrors.type;
import static org.awaitility.Awaitility.await;

import io.mq.cluster.InParallel;
import io.mq.cluster.LoopbackPorts;
import io.mq.cluster.ratisfixes.Payloads;
import io.mq.core.command.LogPosition;
import io.mq.core.file.NioDisk;
import io.mq.core.journal.JournalListener;
import io.mq.core.journal.RaftJournal;
import io.mq.core.journal.RaftJournalConfig;
import io.mq.core.journal.RecordingStateMachine;
import io.mq.core.tls.LiveCertificates;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/** Runs three replicas of a shard in one process, each with its own files, connected over the loopback interface. */
final class ReplicaGroup implements Closeable {

    static final RaftJournalConfig CONFIG = new RaftJournalConfig(256 << 10, 64 << 10, 4 << 20, 4);

    /**
     * The size of an entry that is sent to followers in chunks. With the limits in {@link #CONFIG}, such an entry is
     * too large for a Ratis segment file.
     */
    static final int LARGE_ENTRY_BYTES = Payloads.BYTES_MAX + 1;

    /**
     * The limits that a replica's journal uses while Ratis is configured with the lower limits of {@code CONFIG}. The
     * difference lets a test submit entries so large that they are sent in chunks, as a node with a higher size limit
     * would.
     */
    private static final RaftJournalConfig WITH_LARGE_ENTRIES = new RaftJournalConfig(4 << 20, 64 << 10, 16 << 20, 4);

    /**
     * A long election timeout, because the tests rely on a stable leader. A leader steps down if it gets no response
     * for twice this time, which happens with the default when other tests share the CPUs.
     */
    static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration SOON = Duration.ofSeconds(30);

    /** Ratis refuses a change of leader or members with an IOException, or fails a state check while its role changes. */
    static final Predicate<Throwable> REFUSED_CHANGE = type(IOException.class, IllegalStateException.class);

    private static final AtomicInteger GROUPS = new AtomicInteger();

    /**
     * Each group has its own cluster id. Ratis keys its process-wide metrics by peer and group, and concurrent tests
     * must not share those metrics.
     */
    private final UUID cluster = UUID.randomUUID();

    private final Path directory;
    private final Map<String, Integer> ports;
    private final Optional<LiveCertificates> certificates;
    private final Duration electionTimeout;
    private final RaftJournalConfig config;
    private final boolean isForwarding;
    private final Map<String, Replica> running = new ConcurrentSkipListMap<>();

    /** Null unless forwarded proposals are being lost. */
    private volatile CompletableFuture<Void> firstLoss;

    /** A running member. Its state machine has applied the log entries after its checkpoint. */
    record Replica(
            String id,
            FsyncGate gate,
            RatisNode node,
            ShardReplica shard,
            ShardMembership membership,
            RaftJournal journal,
            RecordingStateMachine machine,
            JournalCounts counts) {

        /**
         * Returns whether no fsync is running, because all entries are either fsynced or blocked by the fsync gate. The
         * gate must be shut.
         */
        boolean isFsyncIdle() throws IOException {
            RaftLog log = division().getRaftLog();
            try {
                TermIndex last = log.getLastEntryTermIndex();
                return gate.isHolding() || last == null || last.getIndex() <= log.getFlushIndex();
            } catch (IllegalStateException e) {
                // The replica has stopped.
                return true;
            }
        }

        /**
         * Returns the term that is stored on disk. It can lag behind the term in memory, but a replica always stores a
         * term before sending it to other replicas.
         */
        long termOnDisk() {
            try {
                return division()
                        .getRaftStorage()
                        .getMetadataFile()
                        .getMetadata()
                        .getTerm();
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        }

        /** Waits until the log has stopped growing. Ratis may append internal entries after a command. */
        void awaitQuiet() {
            AtomicLong last = new AtomicLong(-1);
            await().atMost(SOON).during(Duration.ofMillis(300)).until(() -> {
                long end = shard.status().end().index();
                return last.getAndSet(end) == end;
            });
        }

        /** Returns the log's size on disk. */
        long logBytes() throws IOException {
            Path current =
                    division().getRaftStorage().getStorageDir().getCurrentDir().toPath();
            try (Stream<Path> files = Files.list(current)) {
                return files.mapToLong(file -> file.toFile().length()).sum();
            }
        }

        void reconnect(String peerId) {
            new RatisConnections(node, shard.shard()).reconnect(peerId);
        }

        DivisionInfo info() {
            try {
                return division().getInfo();
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        }

        Division division() throws IOException {
            return node.server().getDivision(node.group(SingleReplica.SHARD));
        }
    }

    /** Records the statistics that a replica's journal reports. */
    static final class JournalCounts implements JournalListener {

        final AtomicLong commands = new AtomicLong();
        final AtomicLong bytes = new AtomicLong();
        final AtomicLong committed = new AtomicLong();
        final AtomicLong nanos = new AtomicLong();

        @Override
        public void groupCommitSynced(int more, int moreBytes, long placedBytes, long forceNanos) {
            throw new AssertionError("Ratis fsyncs what it writes");
        }

        @Override
        public void entryApplied(int more, int moreBytes) {
            commands.addAndGet(more);
            bytes.addAndGet(moreBytes);
        }

        @Override
        public void entryCommitted(long moreNanos) {
            committed.incrementAndGet();
            nanos.addAndGet(moreNanos);
        }
    }

    private ReplicaGroup(
            Path directory,
            Map<String, Integer> ports,
            Optional<LiveCertificates> certificates,
            Duration electionTimeout,
            RaftJournalConfig config,
            boolean isForwarding) {
        this.directory = directory;
        this.ports = ports;
        this.certificates = certificates;
        this.electionTimeout = electionTimeout;
        this.config = config;
        this.isForwarding = isForwarding;
    }

    /** Each group needs unique ids, because {@link LinkFaults} and {@link SendFailures} identify replicas only by id. */
    private static List<String> newIds() {
        int group = GROUPS.incrementAndGet();
        return List.of("a" + group, "b" + group, "c" + group);
    }

    /** Creates a group without members. */
    static ReplicaGroup empty(Path directory) {
        return new ReplicaGroup(directory, new TreeMap<>(), Optional.empty(), ELECTION_TIMEOUT, CONFIG, false);
    }

    static ReplicaGroup start(Path directory) throws IOException {
        return start(directory, Optional.empty());
    }

    static ReplicaGroup start(Path directory, Optional<LiveCertificates> certificates) throws IOException {
        return start(directory, newIds(), certificates, ELECTION_TIMEOUT, CONFIG, false);
    }

    /**
     * Starts a group with the given replica ids. The ids must be unique in this process, or cutting a link would affect
     * other groups too.
     */
    static ReplicaGroup start(Path directory, List<String> ids, Duration electionTimeout) throws IOException {
        return start(directory, ids, Optional.empty(), electionTimeout, CONFIG, false);
    }

    static ReplicaGroup start(Path directory, RaftJournalConfig config) throws IOException {
        return start(directory, newIds(), Optional.empty(), ELECTION_TIMEOUT, config, false);
    }

    /** Starts a group whose followers forward proposals to the leader. */
    static ReplicaGroup startForwarding(Path directory, RaftJournalConfig config, Duration electionTimeout)
            throws IOException {
        return start(directory, newIds(), Optional.empty(), electionTimeout, config, true);
    }

    private static ReplicaGroup start(
            Path directory,
            List<String> ids,
            Optional<LiveCertificates> certificates,
            Duration electionTimeout,
            RaftJournalConfig config,
            boolean isForwarding)
            throws IOException {
        Map<String, Integer> ports = new TreeMap<>();
        for (String id : ids) {
            ports.put(id, LoopbackPorts.free());
        }
        ReplicaGroup group = new ReplicaGroup(directory, ports, certificates, electionTimeout, config, isForwarding);
        group.form(ids.get(0), LogPosition.START);
        for (String id : ids.subList(1, ids.size())) {
            group.join(group.start(id));
        }
        return group;
    }

    /** Starts the first member, which begins an election immediately. */
    Replica form(String id, LogPosition checkpoint) throws IOException {
        Replica first = start(id, checkpoint);
        first.shard().form();
        first.membership().startElection(id);
        return first;
    }

    /** Adds a replica that has no log yet, as a voter. */
    void join(Replica replica) throws IOException {
        join(replica, Integer.MAX_VALUE);
    }

    /** Adds a replica that has no log yet. It becomes an observer if the group already has {@code votersMax} voters. */
    void join(Replica replica, int votersMax) throws IOException {
        replica.shard().createEmpty();
        // Retry, because on a slow machine the leader may be deposed before it has added the replica.
        await().atMost(SOON).ignoreExceptionsMatching(REFUSED_CHANGE).until(() -> {
            leader().membership()
                    .add(replica.id(), address(replica.id()), Optional.empty(), votersMax)
                    .join();
            return true;
        });
    }

    String address(String id) {
        return "127.0.0.1:" + ports.get(id);
    }

    /** Starts a member without a checkpoint. */
    Replica start(String id) throws IOException {
        return start(id, LogPosition.START);
    }

    /** Starts a member with different limits from the rest. */
    Replica start(String id, RaftJournalConfig limits) throws IOException {
        return start(id, LogPosition.START, ShardEvents.NONE, limits);
    }

    /** Starts a member whose checkpoint holds everything up to this position. */
    Replica start(String id, LogPosition checkpoint) throws IOException {
        return start(id, checkpoint, ShardEvents.NONE);
    }

    /** Starts a member at the address of a stopped member. */
    Replica startInPlaceOf(String gone, String id, ShardEvents events) throws IOException {
        ports.put(id, ports.get(gone));
        return start(id, LogPosition.START, events);
    }

    Replica start(String id, LogPosition checkpoint, ShardEvents events) throws IOException {
        return start(id, checkpoint, events, config);
    }

    private Replica start(String id, LogPosition checkpoint, ShardEvents events, RaftJournalConfig limits)
            throws IOException {
        FsyncGate gate = new FsyncGate();
        RatisConfig ratis = new RatisConfig(
                id,
                directory.resolve(id),
                "127.0.0.1",
                ports.computeIfAbsent(id, any -> LoopbackPorts.free()),
                limits.largestEntryBytes(),
                1,
                electionTimeout,
                certificates);
        RatisNode node = new RatisNode(ratis, NioDisk.withDirectIo(bytes -> {}), gate.metadataDisk(), gate);
        RecordingStateMachine machine = new RecordingStateMachine();
        JournalCounts counts = new JournalCounts();
        ShardReplica shard = new ShardReplica(node, SingleReplica.SHARD);
        Optional<ProposalRoute> route = isForwarding ? Optional.of(new Route(shard)) : Optional.empty();
        RaftJournal journal = RaftJournal.open(
                limits.equals(CONFIG) ? WITH_LARGE_ENTRIES : limits,
                checkpoint,
                machine,
                counts,
                node.log(SingleReplica.SHARD, checkpoint, events, route),
                Thread::new);
        node.start(cluster);
        Replica replica =
                new Replica(id, gate, node, shard, new ShardMembership(node, shard), journal, machine, counts);
        running.put(id, replica);
        return replica;
    }

    /**
     * Reports forwarded proposals as committed without storing them, as if the voters were rolled back after the commit.
     * The future completes at the first such proposal.
     */
    CompletableFuture<Void> loseForwardedProposals() {
        firstLoss = new CompletableFuture<>();
        return firstLoss;
    }

    private final class Route implements ProposalRoute {

        private final ShardReplica self;

        Route(ShardReplica self) {
            this.self = self;
        }

        @Override
        public Optional<String> leader() {
            return self.leader();
        }

        @Override
        public CompletableFuture<byte[]> propose(String leader, byte[] proposal) {
            if (firstLoss != null) {
                firstLoss.complete(null);
                return CompletableFuture.completedFuture(ProposalOutcome.COMMITTED.encoded());
            }
            try {
                return running.get(leader)
                        .node()
                        .append(ForwardedProposal.decode(proposal))
                        .thenApply(ProposalOutcome::encoded);
            } catch (IOException e) {
                return CompletableFuture.failedFuture(e);
            }
        }
    }

    /**
     * Stops a member without notifying the others.
     *
     * <p>If the member's log has failed, its files are also replaced with copies. After such a failure, a Ratis thread
     * keeps running with the old files open, and could truncate entries that the restarted member appends.
     */
    void stop(Replica replica) {
        boolean hasFailed = !replica.journal().isHealthy();
        running.remove(replica.id());
        end(replica);
        if (hasFailed) {
            try {
                PowerCut.of(directory.resolve(replica.id())).restore();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Stops these members simultaneously, as in a power failure that preserves only fsynced data. */
    Map<String, PowerCut> losePower(Collection<Replica> replicas) throws IOException {
        replicas.forEach(this::isolate);
        replicas.forEach(each -> each.gate().shut());
        Map<String, PowerCut> cuts = new TreeMap<>();
        for (Replica replica : replicas) {
            await().during(Duration.ofMillis(30))
                    .atMost(SOON)
                    .pollInterval(Duration.ofMillis(5))
                    .until(replica::isFsyncIdle);
            cuts.put(replica.id(), PowerCut.of(directory.resolve(replica.id())));
        }
        for (Replica replica : replicas) {
            // Pending fsyncs must fail, so that their entries are never acknowledged.
            replica.gate().failAll();
            replica.gate().open();
            running.remove(replica.id());
        }
        InParallel.forEach(replicas, ReplicaGroup::end);
        return cuts;
    }

    private static void end(Replica replica) {
        try {
            replica.node().close();
            replica.journal().close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until one of the candidates leads and accepts commands, and returns it. */
    Replica leaderOf(Collection<Replica> candidates) {
        return await().atMost(SOON)
                .pollDelay(Duration.ZERO)

                // A replica has no Ratis division while it reopens its log.
                .ignoreExceptionsMatching(type(GroupMismatchException.class))
                .until(() -> leaderNow(candidates), Optional::isPresent)
                .orElseThrow();
    }

    static Optional<Replica> leaderNow(Collection<Replica> candidates) {
        return candidates.stream()
                .filter(each -> each.shard().exists() && each.info().isLeaderReady())
                .findFirst();
    }

    Replica leader() {
        return leaderOf(running.values());
    }

    /** Retries until the replica leads, because a busy machine can exceed the one-second transfer timeout. */
    void handOverTo(Replica next) {
        await().atMost(SOON).ignoreExceptionsMatching(REFUSED_CHANGE).until(() -> {
            Replica leader = leader();
            if (!leader.equals(next)) {
                leader.membership().transfer(next.id()).join();
            }
            return leader.equals(next);
        });
    }

    Collection<Replica> running() {
        return running.values();
    }

    List<Replica> othersThan(Replica replica) {
        return running.values().stream().filter(each -> !each.equals(replica)).toList();
    }

    /** Cuts all links from and to this member. */
    void isolate(Replica replica) {
        for (Replica other : othersThan(replica)) {
            LinkFaults.cut(replica.id(), other.id());
            LinkFaults.cut(other.id(), replica.id());
        }
    }

    /** Restores all links. */
    void restoreLinks() {
        LinkFaults.restoreAll(ports.keySet());
    }

    /** Waits until all running members have applied the same commands, ending with this text. */
    void awaitAgreement(String last) {
        await().atMost(SOON)
                .until(() -> running.values().stream()
                        .map(each -> each.machine().applied())
                        .allMatch(applied ->
                                !applied.isEmpty() && applied.getLast().equals(last)));
    }

    /** Stops all members in parallel, because each takes a second or more to stop its threads. */
    @Override
    public void close() {
        restoreLinks();
        InParallel.forEach(running.values(), ReplicaGroup::end);
    }
}
