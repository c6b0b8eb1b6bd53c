package io.mq.core.simulation;

import io.mq.core.broker.Broker;
import io.mq.core.broker.BrokerConfig;
import io.mq.core.broker.metrics.BrokerListener;
import io.mq.core.broker.shard.BrokerPlatform;
import io.mq.core.checkpoint.CheckpointStore;
import io.mq.core.cluster.Leadership;
import io.mq.core.command.FeatureLevels;
import io.mq.core.error.Failures;
import io.mq.core.file.DiskFile;
import io.mq.core.file.ForwardingDisk;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.journal.SimulatedRaftLog;
import io.mq.core.offline.OfflineContext;
import io.mq.core.recover.Readers;
import io.mq.core.simulation.model.ModelClock;
import io.mq.core.simulation.model.Violation;
import io.mq.core.simulation.runtime.Scheduler;
import io.mq.core.state.log.Logs;
import io.mq.core.storage.directory.DataDirectory;
import io.mq.core.storage.directory.ShardDirectory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/** A disk and the one process that uses it, which is either the broker or an offline command. */
final class Machine {
    private static final Duration CALL_TIME_MAX = Duration.ofMinutes(2);
    private static final int DISK_LATENCY_NANOS_MAX = 2_000_000;

    final SimulatedStore store;
    private final Scheduler scheduler;
    private final Scenario scenario;
    private final ModelClock clock;
    private SimulatedDisk disk;
    private List<SimulatedRaftLog> raftLogs;
    private long capacity = Long.MAX_VALUE;
    private Scheduler.TaskGroup process = new Scheduler.TaskGroup();
    private Broker broker;
    private SimulatedMembership membership;

    /** The number of disk operations before the power fails, or negative if it does not. */
    private int powerCutCountdown = -1;
    /** Like {@link #powerCutCountdown}, but counts journaled commands. */
    private int commandCountdown = -1;
    /** Whether the power fails soon after the running broker has discarded a journal file. */
    private boolean cutsAfterJournalRelease;
    /** Saving a checkpoint fails until this time. */
    private long checkpointOutageEndNanos;

    /** Runs at the next disk operation on a rewritten segment. Null if no such fault is planned. */
    private Runnable rewriteFault;

    /** The journal has every command that was written after this {@linkplain ModelClock#stamp stamp}. */
    private long journalStamp;

    private boolean isEveryFsyncSlow;

    interface OfflineCommand {
        void run(OfflineContext context) throws IOException;
    }

    Machine(Scheduler scheduler, Scenario scenario, ModelClock clock, SimulatedDisk disk) {
        this.scheduler = scheduler;
        this.scenario = scenario;
        this.clock = clock;
        this.store = new SimulatedStore(scheduler, scenario);
        mount(disk);
        forgetJournal();
    }

    void mount(SimulatedDisk next) {
        disk = next;
        disk.createDirectories(Scenario.ROOT);
        disk.setCapacity(capacity);
        disk.setHook((operation, path) -> {
            scheduler.requireAlive();
            if (rewriteFault != null && path.toString().endsWith(".rewritten")) {
                Runnable fault = rewriteFault;
                rewriteFault = null;
                fault.run();
            }
            if (powerCutCountdown-- == 0) {
                scheduler.trace().add("    before " + operation + " " + path);
                cutPower();
                scheduler.requireAlive();
            }
            if (operation == SimulatedDisk.Operation.DELETE || operation == SimulatedDisk.Operation.RENAME) {
                removing(operation, path.toString());
            }
        });
    }

    private void removing(SimulatedDisk.Operation operation, String path) {
        if (path.endsWith(".log")) {
            scheduler.trace().add("    disk: " + operation + " " + path);
        } else if (path.contains("/journal/")) {
            if (cutsAfterJournalRelease
                    && isRunning()
                    && operation == SimulatedDisk.Operation.RENAME
                    && path.endsWith(".spare")) {
                cutPowerAfter(scenario.random.nextInt(4));
            }
            journalStamp = clock.stamp();
        }
    }

    /** Drops the Raft logs, as a restore or recovery does. */
    void forgetJournal() {
        raftLogs = Stream.generate(SimulatedRaftLog::new).limit(scenario.shards).toList();
        raftLogs.forEach(log -> log.setBeforeProposal(() -> delay(isEveryFsyncSlow ? 100 : 0)));
        journalStamp = clock.stamp();
    }

    Reply<Broker> start() {
        // Recovery ends with a checkpoint, so a node refuses to start while its database fails.
        failCheckpointsFor(Duration.ZERO);
        broker = null;
        process = new Scheduler.TaskGroup();
        BrokerConfig config = scenario.brokerConfig(store);
        BrokerPlatform platform = platform();
        membership = new SimulatedMembership(scheduler, platform.disk(), raftLogs, () -> scenario.peerLevel);
        Reply<Broker> started = run(() -> {
            Broker opened = scenario.has(Feature.SHARDS)
                    ? Broker.open(config, platform, this::checkpointStore, membership)
                    : Broker.open(config, platform, this::checkpointStore);
            if (scenario.has(Feature.SCHEDULES)) {
                opened.schedules().start((owner, topic) -> bytes -> {});
            }
            return CompletableFuture.completedFuture(opened);
        });
        scheduler.trace().add("start: " + started);
        broker = started.value();
        if (!started.isOk()) {
            process.kill();
        }
        scheduler.await(
                () -> !isRunning() || broker.leaderships().stream().allMatch(Leadership::isLeading),
                CALL_TIME_MAX.toNanos());
        return started;
    }

    /** Shuts the broker down cleanly. */
    void stop() {
        failCheckpointsFor(Duration.ZERO);
        Reply<?> stopped = run(() -> {
            broker.close();
            return CompletableFuture.completedFuture(null);
        });
        scheduler.trace().add("stop: " + stopped);
        Violation.require(stopped.isOk() || process.isKilled(), "the shutdown fails", stopped);
        process.kill();
    }

    void cutPower() {
        SimulatedDisk.Survival survival = scenario.oneOf(SimulatedDisk.Survival.values());
        scheduler.trace().add("power cut; of the data without an fsync survives: " + survival);
        cutPowerAfter(-1);
        mount(disk.afterPowerCut(survival, scenario.random));
        process.kill();
    }

    /** @param diskOperations negative to cancel a planned power cut */
    void cutPowerAfter(int diskOperations) {
        powerCutCountdown = diskOperations;
        commandCountdown = -1;
        cutsAfterJournalRelease = false;
    }

    /** Plans a power cut between the steps of a call, which on a Raft log need no disk operation. */
    void cutPowerAfterCommands(int commands) {
        commandCountdown = commands;
    }

    void cutPowerAfterJournalRelease() {
        cutsAfterJournalRelease = true;
    }

    void beforeCommand() {
        if (!scheduler.isKilled() && commandCountdown-- == 0) {
            cutPower();
            scheduler.requireAlive();
        }
    }

    void failCheckpointsFor(Duration length) {
        checkpointOutageEndNanos = scheduler.nanos() + length.toNanos();
    }

    /** Lets time pass, and injects a fault if the rewrite of a segment begins or continues meanwhile. */
    void awaitRewrite(Duration timeMax, Runnable fault) {
        rewriteFault = fault;
        scheduler.await(() -> rewriteFault == null, timeMax.toNanos());
        rewriteFault = null;
    }

    /** Deposes a shard's leader, whose next proposal has an unknown outcome. */
    void depose(int shard) {
        raftLogs.get(shard).leaveInDoubt(scenario.chance(50));
        scheduler.start(process, () -> membership.elect(shard, Duration.ofMillis(scenario.oneOf(0, 300))));
    }

    boolean isRunning() {
        return broker != null && !process.isKilled();
    }

    /** Runs an offline command, again after each power cut, and returns what it has printed. */
    Reply<String> runOffline(OfflineCommand command) {
        broker = null;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
        Reply<String> reply;
        do {
            process = new Scheduler.TaskGroup();
            reply = run(() -> {
                command.run(new OfflineContext(
                        scenario.configuration(), platform(), this::checkpointStore, out, out, path -> {}));
                return CompletableFuture.completedFuture(printed.toString(StandardCharsets.UTF_8));
            });
        } while (process.isKilled());
        process.kill();
        scheduler.trace().add(printed.toString(StandardCharsets.UTF_8) + reply);
        return reply;
    }

    Readers recoveryReaders() {
        return new Readers(
                directory -> checkpointStore(directory).exists()
                        ? Optional.of(new Readers.Checkpoint(
                                checkpointStore(directory).load(), Set.of()))
                        : Optional.empty(),
                (shard, cluster, checkpoint, visitor) -> {
                    if (!disk.list(DataDirectory.raft(Scenario.ROOT)).isEmpty()) {
                        raftLogs.get(shard.shard()).read(visitor);
                    }
                    return Optional.empty();
                });
    }

    boolean hasNewestLevel() {
        return isRunning() && broker.status().featureLevel() == FeatureLevels.NEWEST;
    }

    /** Calls the broker as a client would. */
    <T> Reply<T> call(Function<Broker, CompletableFuture<T>> request) {
        return run(() -> request.apply(broker));
    }

    <T> Reply<T> ask(Function<Broker, T> question) {
        return call(question.andThen(CompletableFuture::completedFuture));
    }

    private <T> Reply<T> run(Callable<CompletableFuture<T>> work) {
        Scheduler.TaskGroup callee = process;
        CompletableFuture<Reply<T>> reply = new CompletableFuture<>();
        scheduler.start(callee, () -> {
            try {
                var _ = work.call()
                        .whenComplete((value, failure) ->
                                reply.complete(new Reply<>(value, failure == null ? null : Failures.cause(failure))));
            } catch (Exception e) {
                reply.complete(new Reply<>(null, Failures.cause(e)));
            }
        });
        boolean hasEnded = scheduler.await(() -> reply.isDone() || callee.isKilled(), CALL_TIME_MAX.toNanos());
        Violation.require(hasEnded, "a call hangs", CALL_TIME_MAX);
        if (callee.isKilled()) {
            return new Reply<>(null, new IOException("the process has died"));
        }
        rejectBug(reply.join().failure());
        return reply.join();
    }

    /** Fails the run for an exception that no fault can explain, such as a {@link NullPointerException}. */
    void rejectBug(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause.getClass().getName().matches("java\\.(lang|util|nio)\\.\\w+")) {
                scheduler.fail(new Violation("an unexpected exception", cause).initCause(cause));
            }
        }
    }

    private CheckpointStore checkpointStore(Path directory) {
        return new SimulatedCheckpointStore(disk, new SlowDisk(), directory, () -> {
            if (scenario.uses(Feature.CHECKPOINT_ERRORS, 50)) {
                scheduler.sleep(Duration.ofMillis(scenario.random.nextInt(300)));
            }
            if (scheduler.nanos() < checkpointOutageEndNanos) {
                throw new IOException("the database is not available");
            }
        });
    }

    /** Returns the names of the tiered objects in the shards' checkpoints. */
    Set<String> recordedTieredObjects() {
        Set<String> names = new HashSet<>();
        for (int shard = 0; shard < scenario.shards; shard++) {
            Path directory = new ShardDirectory(disk, Scenario.ROOT, shard).checkpoint();
            try {
                new SimulatedCheckpointStore(disk, disk, directory, () -> {})
                        .load()
                        .rows(Logs.TIERED)
                        .values()
                        .forEach(segment -> names.add(segment.objectName()));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return names;
    }

    private BrokerPlatform platform() {
        return new BrokerPlatform(
                new SlowDisk(),
                clock,
                scheduler::nanos,
                scenario.random.split(),
                () -> "node",
                BrokerListener.NONE,
                Leadership.ALONE);
    }

    SimulatedDisk disk() {
        return disk;
    }

    /** Also applies to Raft rounds. */
    void setEveryFsyncSlow(boolean isSlow) {
        isEveryFsyncSlow = isSlow;
    }

    void leaveFree(long bytes) {
        capacity = disk.usedBytes() + bytes;
        disk.setCapacity(capacity);
    }

    void removeLimit() {
        capacity = Long.MAX_VALUE;
        disk.setCapacity(capacity);
    }

    boolean hasLimit() {
        return capacity < Long.MAX_VALUE;
    }

    long journalStamp() {
        return journalStamp;
    }

    private void delay(int percent) {
        if (scenario.chance(percent)) {
            scheduler.sleep(Duration.ofNanos(scenario.random.nextInt(DISK_LATENCY_NANOS_MAX)));
        }
    }

    /** Lets other tasks run during some opens and fsyncs, which is where real threads overtake each other. */
    private final class SlowDisk extends ForwardingDisk {
        SlowDisk() {
            super(disk);
        }

        @Override
        public DiskFile open(Path file) throws IOException {
            delay(10);
            return super.open(file);
        }

        @Override
        protected DiskFile opened(Path path, DiskFile file) {
            return new ForwardingFile(file) {
                @Override
                public Optional<DiskFile> openDirect() {
                    return file.openDirect();
                }

                @Override
                public void force() throws IOException {
                    delay(isEveryFsyncSlow ? 100 : 30);
                    super.force();
                }
            };
        }
    }
}
