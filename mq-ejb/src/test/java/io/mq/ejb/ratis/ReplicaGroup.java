package io.mq.ejb.ratis;

import static org.awaitility.Awaitility.await;

import io.mq.core.command.LogPosition;
import io.mq.core.journal.JournalListener;
import io.mq.core.journal.RaftJournal;
import io.mq.core.journal.RaftJournalConfig;
import io.mq.core.journal.RecordingStateMachine;
import io.mq.core.tls.LiveCertificates;
import io.mq.ejb.InParallel;
import io.mq.ejb.LoopbackPorts;
import io.mq.ejb.ratisfixes.Payloads;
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
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/** Three replicas of a shard in one process, each with files of its own, talking over the loopback interface. */
final class ReplicaGroup implements Closeable {

    private static final RaftJournalConfig CONFIG = new RaftJournalConfig(256 << 10, 64 << 10, 4 << 20, 4);

    /** Too large for the log's files under {@link #CONFIG}, so that followers get it in pieces. */
    static final int LARGE_ENTRY_BYTES = Payloads.BYTES_MAX + 1;

    /** A journal over such a log, as if another node with a higher limit had proposed the entries. */
    private static final RaftJournalConfig WITH_LARGE_ENTRIES = new RaftJournalConfig(4 << 20, 64 << 10, 16 << 20, 4);

    /**
     * Tests hold on to a leader, which steps down after twice this without an answer. A node's default is too short for that
     * where other tests share the processors.
     */
    static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration SOON = Duration.ofSeconds(30);

    private static final AtomicInteger GROUPS = new AtomicInteger();

    /** Ratis keeps process-wide metrics by peer and group, which the groups of concurrent tests must not share. */
    private final UUID cluster = UUID.randomUUID();

    private final Path directory;
    private final Map<String, Integer> ports;
    private final Optional<LiveCertificates> certificates;
    private final Duration electionTimeout;
    private final RaftJournalConfig config;
    private final boolean isPassingOn;
    private final Map<String, Replica> running = new ConcurrentSkipListMap<>();

    /** A running member; its machine has applied what is in its log, from its checkpoint on. */
    record Replica(
            String id,
            LogGate gate,
            RatisNode node,
            ShardReplica shard,
            ShardMembership membership,
            RaftJournal journal,
            RecordingStateMachine machine,
            Figures figures) {

        /** With a gate that is shut: whether all is forced, or what is not waits at the gate. */
        boolean isForcingNothing() throws IOException {
            RaftLog log = division().getRaftLog();
            try {
                TermIndex last = log.getLastEntryTermIndex();
                return gate.isHolding() || last == null || last.getIndex() <= log.getFlushIndex();
            } catch (IllegalStateException e) {
                // It has ended.
                return true;
            }
        }

        /** What it says to others comes later than its memory of the term, and no earlier than this. */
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

        /** Waits for what the engine writes of its own after a command. */
        void awaitQuiet() {
            AtomicLong last = new AtomicLong(-1);
            await().atMost(SOON).during(Duration.ofMillis(300)).until(() -> {
                long end = shard.status().end().index();
                return last.getAndSet(end) == end;
            });
        }

        /** What the log has on the disk. */
        long logBytes() throws IOException {
            Path current =
                    division().getRaftStorage().getStorageDir().getCurrentDir().toPath();
            try (Stream<Path> files = Files.list(current)) {
                return files.mapToLong(file -> file.toFile().length()).sum();
            }
        }

        void reconnect(String peerId) {
            new EngineLinks(node, shard.shard()).reconnect(peerId);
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

    /** What a replica's journal tells of itself. */
    static final class Figures implements JournalListener {

        final AtomicLong commands = new AtomicLong();
        final AtomicLong bytes = new AtomicLong();
        final AtomicLong committed = new AtomicLong();
        final AtomicLong nanos = new AtomicLong();

        @Override
        public void roundForced(int more, int moreBytes, long placedBytes, long forceNanos) {
            throw new AssertionError("the engine forces what it writes");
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
            boolean isPassingOn) {
        this.directory = directory;
        this.ports = ports;
        this.certificates = certificates;
        this.electionTimeout = electionTimeout;
        this.config = config;
        this.isPassingOn = isPassingOn;
    }

    /** {@link CutLinks} and {@link SendFailures} know replicas by their ids alone, so each group has its own. */
    private static List<String> newIds() {
        int group = GROUPS.incrementAndGet();
        return List.of("a" + group, "b" + group, "c" + group);
    }

    /** A group that nobody is in yet. */
    static ReplicaGroup empty(Path directory) {
        return new ReplicaGroup(directory, new TreeMap<>(), Optional.empty(), ELECTION_TIMEOUT, CONFIG, false);
    }

    static ReplicaGroup start(Path directory) throws IOException {
        return start(directory, Optional.empty());
    }

    static ReplicaGroup start(Path directory, Optional<LiveCertificates> certificates) throws IOException {
        return start(directory, newIds(), certificates, ELECTION_TIMEOUT, CONFIG, false);
    }

    /** @param ids which no other group of this process has, where it is to have links of its own */
    static ReplicaGroup start(Path directory, List<String> ids, Duration electionTimeout) throws IOException {
        return start(directory, ids, Optional.empty(), electionTimeout, CONFIG, false);
    }

    static ReplicaGroup start(Path directory, RaftJournalConfig config) throws IOException {
        return start(directory, newIds(), Optional.empty(), ELECTION_TIMEOUT, config, false);
    }

    /** Members of this one pass what is submitted to them on to the one that leads. */
    static ReplicaGroup startPassingOn(Path directory, RaftJournalConfig config, Duration electionTimeout)
            throws IOException {
        return start(directory, newIds(), Optional.empty(), electionTimeout, config, true);
    }

    private static ReplicaGroup start(
            Path directory,
            List<String> ids,
            Optional<LiveCertificates> certificates,
            Duration electionTimeout,
            RaftJournalConfig config,
            boolean isPassingOn)
            throws IOException {
        Map<String, Integer> ports = new TreeMap<>();
        for (String id : ids) {
            ports.put(id, LoopbackPorts.free());
        }
        ReplicaGroup group = new ReplicaGroup(directory, ports, certificates, electionTimeout, config, isPassingOn);
        group.form(ids.get(0), LogPosition.START);
        for (String id : ids.subList(1, ids.size())) {
            group.join(group.start(id));
        }
        return group;
    }

    /** Starts the first member, which waits for no leader before it stands for election. */
    Replica form(String id, LogPosition checkpoint) throws IOException {
        Replica first = start(id, checkpoint);
        first.shard().form();
        first.membership().standForElection(id);
        return first;
    }

    /** Adds a replica that has no log yet, as a voter. */
    void join(Replica replica) throws IOException {
        join(replica, Integer.MAX_VALUE);
    }

    /** The same, as an observer where there are so many voters. */
    void join(Replica replica, int votersMax) throws IOException {
        replica.shard().await();
        // Whoever leads may be deposed by a slow machine before it has done so.
        await().atMost(SOON).ignoreExceptions().until(() -> {
            leader().membership()
                    .add(replica.id(), address(replica.id()), Optional.empty(), votersMax)
                    .join();
            return true;
        });
    }

    private String address(String id) {
        return "127.0.0.1:" + ports.get(id);
    }

    /** Starts a member without a checkpoint. */
    Replica start(String id) throws IOException {
        return start(id, LogPosition.START);
    }

    /** Starts a member that has other limits than the rest. */
    Replica start(String id, RaftJournalConfig limits) throws IOException {
        return start(id, LogPosition.START, ShardEvents.NONE, limits);
    }

    /** Starts a member whose checkpoint holds everything up to this position. */
    Replica start(String id, LogPosition checkpoint) throws IOException {
        return start(id, checkpoint, ShardEvents.NONE);
    }

    /** Starts a member at the address of one that is gone. */
    Replica startInPlaceOf(String gone, String id, ShardEvents events) throws IOException {
        ports.put(id, ports.get(gone));
        return start(id, LogPosition.START, events);
    }

    Replica start(String id, LogPosition checkpoint, ShardEvents events) throws IOException {
        return start(id, checkpoint, events, config);
    }

    private Replica start(String id, LogPosition checkpoint, ShardEvents events, RaftJournalConfig limits)
            throws IOException {
        LogGate gate = new LogGate();
        RatisConfig ratis = new RatisConfig(
                id,
                directory.resolve(id),
                "127.0.0.1",
                ports.computeIfAbsent(id, any -> LoopbackPorts.free()),
                limits.largestEntryBytes(),
                1,
                electionTimeout,
                certificates);
        RatisNode node = new RatisNode(ratis, gate);
        RecordingStateMachine machine = new RecordingStateMachine();
        Figures figures = new Figures();
        ShardReplica shard = new ShardReplica(node, SingleReplica.SHARD);
        Optional<ProposalRoute> route = isPassingOn ? Optional.of(new Route(shard)) : Optional.empty();
        RaftJournal journal = RaftJournal.open(
                limits.equals(CONFIG) ? WITH_LARGE_ENTRIES : limits,
                checkpoint,
                machine,
                figures,
                node.log(SingleReplica.SHARD, checkpoint, events, route),
                Thread::new);
        node.start(cluster);
        Replica replica =
                new Replica(id, gate, node, shard, new ShardMembership(node, shard), journal, machine, figures);
        running.put(id, replica);
        return replica;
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
            try {
                return running.get(leader)
                        .node()
                        .append(ForeignProposal.decode(proposal))
                        .thenApply(ProposalOutcome::encoded);
            } catch (IOException e) {
                return CompletableFuture.failedFuture(e);
            }
        }
    }

    /**
     * Ends a member without telling the others. One whose log has failed has a thread that ends later, and would cut off
     * what the next life appends to the same file: that life gets files of its own, with the same in them.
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

    /** Ends these members at the same moment, as a power cut does that leaves what they have forced, and no more. */
    Map<String, PowerCut> losePower(Collection<Replica> replicas) throws IOException {
        replicas.forEach(this::isolate);
        replicas.forEach(each -> each.gate().shut());
        Map<String, PowerCut> cuts = new TreeMap<>();
        for (Replica replica : replicas) {
            await().during(Duration.ofMillis(30))
                    .atMost(SOON)
                    .pollInterval(Duration.ofMillis(5))
                    .until(replica::isForcingNothing);
            cuts.put(replica.id(), PowerCut.of(directory.resolve(replica.id())));
        }
        for (Replica replica : replicas) {
            // What waits to be forced never will be, and nobody is told that it was.
            replica.gate().breakDown();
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

    /** The member that leads and takes commands, once there is one among these. */
    Replica leaderOf(Collection<Replica> candidates) {
        return await().atMost(SOON)
                .pollDelay(Duration.ZERO)
                .until(() -> leaderNow(candidates), Optional::isPresent)
                .orElseThrow();
    }

    static Optional<Replica> leaderNow(Collection<Replica> candidates) {
        return candidates.stream()
                .filter(each -> each.shard().isHere() && each.info().isLeaderReady())
                .findFirst();
    }

    Replica leader() {
        return leaderOf(running.values());
    }

    /** A handover has a second, which a busy machine may not keep: it is asked for until the replica leads. */
    void handOverTo(Replica next) {
        await().atMost(SOON)
                .ignoreExceptionsInstanceOf(CompletionException.class)
                .until(() -> {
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

    /** Nothing goes from this member to the others any more, and nothing from them to it. */
    void isolate(Replica replica) {
        for (Replica other : othersThan(replica)) {
            CutLinks.cut(replica.id(), other.id());
            CutLinks.cut(other.id(), replica.id());
        }
    }

    /** All links carry everything again. */
    void mend() {
        CutLinks.mendAll(ports.keySet());
    }

    /** Waits until all running members have applied the same, with this text at the end. */
    void awaitAgreement(String last) {
        await().atMost(SOON)
                .until(() -> running.values().stream()
                        .map(each -> each.machine().applied())
                        .allMatch(applied -> !applied.isEmpty()
                                && applied.get(applied.size() - 1).equals(last)));
    }

    /** Ends all at once: each takes a second or more to let its threads go. */
    @Override
    public void close() {
        mend();
        InParallel.forEach(running.values(), ReplicaGroup::end);
    }
}
