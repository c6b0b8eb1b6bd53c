package io.mq.system.chaos;

import io.mq.proto.CreateTopicRequest;
import io.mq.proto.DescribeTopicRequest;
import io.mq.proto.FetchOffsetsRequest;
import io.mq.proto.GroupPartition;
import io.mq.proto.PartitionDescription;
import io.mq.proto.TopicConfig;
import io.mq.system.process.Login;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Producers, log groups, and what each partition has promised them. */
final class LogWorkload implements Workload {

    /**
     * Four partitions have a producer that waits for each answer, four one that does not, one a producer with a number.
     */
    private static final List<Sending> OF_ONE_SERVER = List.of(
            Sending.SERIAL,
            Sending.SERIAL,
            Sending.SERIAL,
            Sending.SERIAL,
            Sending.PIPELINED,
            Sending.PIPELINED,
            Sending.PIPELINED,
            Sending.PIPELINED,
            Sending.NUMBERED);

    /** Fewer producers than for one server, since each node stores everything. */
    private static final List<Sending> OF_A_CLUSTER = List.of(
            Sending.SERIAL_ELSEWHERE,
            Sending.SERIAL_ELSEWHERE,
            Sending.SERIAL_ELSEWHERE,
            Sending.SERIAL_ELSEWHERE,
            Sending.PIPELINED,
            Sending.PIPELINED,
            Sending.NUMBERED);

    /** With pauses, so that this producer's messages do not outnumber all others in the checks. */
    private static final Pace NUMBERED_PACE = new Pace(64, Duration.ofMillis(10));

    /**
     * Slow enough to leave the processors idle at times: gaps are to be the cluster's, not the wait for a processor.
     */
    private static final Pace CLUSTER_PACE = new Pace(32, Duration.ofMillis(100));

    /** Such that retention deletes nothing that a group has yet to read, or a check, in rounds that take minutes. */
    private static final Pace LIGHT_PACE = new Pace(20, Duration.ofSeconds(1));

    /** Each of these messages takes an agreement of its own, which costs as much as a burst of the others. */
    private static final Pace LIGHT_SERIAL_PACE = new Pace(1, Duration.ofMillis(150));

    private static final int CONSUMERS = 2;

    /**
     * What retention keeps of a partition: much more than comes in one life of a server, because messages must be
     * checked before they are deleted; little enough for a long run to fit a disk, and for retention to be at work when
     * the kill comes.
     */
    static final long KEPT_BYTES = 64 << 20;

    /** Several times the interval of retention. */
    private static final Duration RETENTION_SETTLES = RETENTION_INTERVAL.multipliedBy(10);

    /** A thread for each partition while logs are checked. */
    private static final ExecutorService CHECKERS = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "log-check");
        thread.setDaemon(true);
        return thread;
    });

    private final List<Ledger> ledgers = new ArrayList<>();
    private final List<Client> clients = new ArrayList<>();
    private final List<LogCheck> checks = new ArrayList<>();
    private final List<SerialProducer> serial = new ArrayList<>();
    private final FailedCalls failedCalls = new FailedCalls();

    /** Of several members, whose commits are checked. */
    private final GroupLedger group;

    /**
     * Of the only consumer that measures gaps: it has no member at a lost node that could keep partitions from it.
     */
    private final GroupLedger watchingGroup;

    /** Of a member that uses mq's own client. */
    private final GroupLedger lastingGroup;

    private final GroupConsumer watcher;
    private final Map<GroupLedger, ChangingGroup> changing = new LinkedHashMap<>();
    private final List<Sending> partitions;
    private final Pace numberedPace;
    private final long seed;

    /** The producer that outlives the servers; null before the first one starts. */
    private NumberedProducer numbered;

    /** Null where there is none. */
    private LastingConsumer lasting;

    /** Whether all groups have to keep up, and one more that reads with mq's own client. */
    private boolean isKeptUpWith;

    private int changingGroups;

    private LogWorkload(long seed, List<Sending> partitions, Pace serialPace, Pace pipelinedPace, Pace numberedPace) {
        this.seed = seed;
        this.partitions = partitions;
        this.numberedPace = numberedPace;
        for (int partition = 0; partition < partitions.size(); partition++) {
            Sending sending = partitions.get(partition);
            Ledger ledger = new Ledger();
            ledgers.add(ledger);
            if (sending == Sending.SERIAL || sending == Sending.SERIAL_ELSEWHERE) {
                serial.add(new SerialProducer(TOPIC, partition, seed, serialPace, ledger, failedCalls));
            } else if (sending == Sending.PIPELINED) {
                clients.add(new PipelinedProducer(TOPIC, partition, seed, pipelinedPace, ledger, failedCalls));
            }
            checks.add(new LogCheck(TOPIC, partition, seed, ledger, sending));
        }
        clients.addAll(serial);
        this.group = new GroupLedger("chaos-group", partitions.size());
        this.watchingGroup = new GroupLedger("chaos-watcher", partitions.size());
        this.lastingGroup = new GroupLedger("chaos-lasting", partitions.size());
        for (int i = 0; i < CONSUMERS; i++) {
            clients.add(new GroupConsumer(TOPIC, "consumer-" + i, group, failedCalls));
        }
        this.watcher = new GroupConsumer(TOPIC, "watcher", watchingGroup, failedCalls);
    }

    /** As much as one server takes. */
    static LogWorkload ofOneServer(long seed) {
        return new LogWorkload(seed, OF_ONE_SERVER, Pace.UNBOUND, Pace.UNBOUND, NUMBERED_PACE);
    }

    /** As much as leaves a small cluster some time to vote. */
    static LogWorkload ofACluster(long seed) {
        return new LogWorkload(seed, OF_A_CLUSTER, Pace.UNBOUND, CLUSTER_PACE, CLUSTER_PACE);
    }

    /** As {@link #ofACluster}, but the producers leave CPU time for a node that restarts. */
    static LogWorkload paced(long seed) {
        Pace bursts = new Pace(32, Duration.ofMillis(400));
        return new LogWorkload(seed, OF_A_CLUSTER, new Pace(1, Duration.ofMillis(50)), bursts, bursts);
    }

    /**
     * As much as all consumer groups keep up with.
     *
     * @param changingGroups how many more groups read, whose members come and go
     */
    static LogWorkload light(long seed, int changingGroups) {
        LogWorkload workload = new LogWorkload(seed, OF_A_CLUSTER, LIGHT_SERIAL_PACE, LIGHT_PACE, LIGHT_PACE);
        workload.isKeptUpWith = true;
        workload.changingGroups = changingGroups;
        return workload;
    }

    @Override
    public List<SerialProducer> serialProducers() {
        return serial;
    }

    @Override
    public GroupConsumer watcher() {
        return watcher;
    }

    @Override
    public List<Client> clients() {
        return clients;
    }

    @Override
    public long acknowledged() {
        return ledgers.stream().mapToLong(Ledger::acknowledged).sum();
    }

    @Override
    public long duplicated() {
        return checks.stream().mapToLong(LogCheck::duplicated).sum();
    }

    @Override
    public void create(Connection connection) {
        PATIENCE.call(() -> connection
                .blocking()
                .createTopic(CreateTopicRequest.newBuilder()
                        .setName(TOPIC)
                        .setPartitions(partitions.size())
                        .setConfig(TopicConfig.newBuilder().setRetentionBytes(KEPT_BYTES))
                        .build()));
    }

    @Override
    public void publishFirst(Connection connection) {
        serial.get(0).publishNext(connection);
    }

    @Override
    public void resume(List<String> addresses, Login login, Findings findings) {
        if (numbered == null) {
            addChangingGroups(addresses, login, findings);
            int partition = partitions.indexOf(Sending.NUMBERED);
            Ledger ledger = ledgers.get(partition);
            numbered = NumberedProducer.start(addresses, login, TOPIC, partition, seed, numberedPace, ledger);
        }
        numbered.setPaused(false);
        if (isKeptUpWith && lasting == null) {
            lasting = LastingConsumer.start(addresses, login, TOPIC, lastingGroup);
        }
    }

    /** The first has a member that uses {@code Subscribe}, too. */
    private void addChangingGroups(List<String> addresses, Login login, Findings findings) {
        for (int i = 0; i < changingGroups; i++) {
            GroupLedger ledger = new GroupLedger("chaos-changing-" + i, partitions.size());
            List<String> inTurn = new ArrayList<>(addresses);
            Collections.rotate(inTurn, i);
            changing.put(ledger, ChangingGroup.start(inTurn, login, ledger, findings, new Random(seed + i)));
            if (i == 0) {
                clients.add(new GroupConsumer(TOPIC, "subscriber", ledger, failedCalls));
            }
        }
    }

    /** How often members that come and go were given a partition. */
    private long assignments() {
        return changing.values().stream().mapToLong(ChangingGroup::assignments).sum();
    }

    @Override
    public List<GroupLedger> groups() {
        return lasting == null
                ? List.of()
                : Stream.concat(Stream.of(group, watchingGroup, lastingGroup), changing.keySet().stream())
                        .toList();
    }

    @Override
    public FailedCalls failedCalls() {
        return failedCalls;
    }

    @Override
    public List<Long> acknowledgedEnds() {
        return ledgers.stream().map(Ledger::end).toList();
    }

    @Override
    public void end(Connection connection, Findings findings, PrintStream progress) {
        changing.values().forEach(ChangingGroup::close);
        if (changingGroups > 0) {
            progress.printf("partitions were assigned %,d times to members that come and go%n", assignments());
        }
        if (lasting != null) {
            lasting.close();
            lasting.failure().ifPresent(failure -> findings.lost(1, "a consumer reads no more: " + failure));
        }
        if (numbered != null) {
            numbered.close();
            numbered.failure().ifPresent(failure -> findings.lost(1, "a numbered message was not stored: " + failure));
        }
    }

    @Override
    public void check(Connection connection, Findings findings) {
        if (numbered != null) {
            numbered.setPaused(true);
        }
        List<Long> promised = acknowledgedEnds();
        sideBySide(
                describe(connection),
                log -> checks.get(log.getPartition())
                        .check(connection, promised.get(log.getPartition()), log, findings));
        checkCommitted(connection, findings);
    }

    @Override
    public void checkAll(Connection connection, Findings findings) {
        check(connection, findings);
        awaitRetention(connection);
        sideBySide(describe(connection), log -> checks.get(log.getPartition()).checkKept(connection, log, findings));
    }

    private static List<PartitionDescription> describe(Connection connection) {
        return PATIENCE.call(() -> connection
                        .blocking()
                        .describeTopic(
                                DescribeTopicRequest.newBuilder().setName(TOPIC).build()))
                .getTopic()
                .getPartitionsList();
    }

    /**
     * Waits until retention has nothing more to delete, so that nothing disappears while it is read. No messages arrive
     * meanwhile.
     */
    private static void awaitRetention(Connection connection) {
        List<PartitionDescription> before;
        List<PartitionDescription> now = describe(connection);
        do {
            before = now;
            LockSupport.parkNanos(RETENTION_SETTLES.toNanos());
            now = describe(connection);
        } while (!now.equals(before));
    }

    /** Runs a check for each partition at the same time, since each waits for its stream most of the time. */
    private static void sideBySide(List<PartitionDescription> logs, Consumer<PartitionDescription> check) {
        List<CompletableFuture<Void>> running = logs.stream()
                .map(log -> CompletableFuture.runAsync(() -> check.accept(log), CHECKERS))
                .toList();
        running.forEach(CompletableFuture::join);
    }

    private void checkCommitted(Connection connection, Findings findings) {
        boolean hasGroup = !PATIENCE.call(() -> connection
                        .blocking()
                        .listConsumerGroups(io.mq.proto.ListConsumerGroupsRequest.getDefaultInstance()))
                .getConsumerGroupsList()
                .isEmpty();
        checkCommitted(hasGroup ? committed(connection) : List.of(), findings);
    }

    private List<GroupPartition> committed(Connection connection) {
        return PATIENCE.call(() -> connection
                        .blocking()
                        .fetchOffsets(FetchOffsetsRequest.newBuilder()
                                .setTopic(TOPIC)
                                .setConsumerGroup(group.group())
                                .build()))
                .getPartitionsList();
    }

    private void checkCommitted(List<GroupPartition> committed, Findings findings) {
        long[] offsets = new long[partitions.size()];
        committed.forEach(partition -> offsets[partition.getPartition()] = partition.getCommittedOffset());
        for (int i = 0; i < offsets.length; i++) {
            if (!group.allowsCommitted(i, offsets[i])) {
                findings.lost(1, "partition %d: %d is committed, which nobody was told".formatted(i, offsets[i]));
            }
        }
    }
}
