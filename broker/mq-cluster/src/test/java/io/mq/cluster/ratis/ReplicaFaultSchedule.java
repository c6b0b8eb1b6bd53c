package io.mq.cluster.ratis;

import static io.mq.core.journal.RecordingStateMachine.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.cluster.ratis.ReplicaGroup.Replica;
import io.mq.core.command.LogPosition;
import io.mq.core.journal.RecordingStateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Injects a sequence of faults into three replicas while producers run, and checks the invariants after recovery. */
final class ReplicaFaultSchedule {

    /** A short timeout causes many elections, including unplanned ones under load. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(250);

    private static final int ROUNDS = 3;
    private static final int STEPS_MAX = 6;
    private static final int STEP_MILLIS_MAX = 400;
    private static final int APPEND_DELAY_MILLIS_MAX = 1_000;
    private static final int PRODUCERS = 2;

    /** The producers are busy for this long before and after a step, so that each fault hits commands in flight. */
    private static final int BUSY_MILLIS = 25;

    /** The time allowed to elect a leader and for all replicas to catch up. */
    private static final Duration RECOVERY_MAX = Duration.ofSeconds(30);

    /** How long to wait for the leader to acknowledge a command before trying again with a new command. */
    private static final Duration PROGRESS_MAX = Duration.ofSeconds(2);

    /**
     * The faults and repairs from which a schedule picks at random. Some repairs have two constants, so that they are
     * picked about as often as the faults that they undo.
     */
    private enum Step {
        CUT,
        CUT_BOTH_WAYS,
        ISOLATE_LEADER,
        ISOLATE,
        ROUGHEN,
        ROUGHEN_ANSWERS,
        FAIL_SENDING,
        RESTORE_LINKS,
        MEND_AGAIN,
        HANG,
        HANG_LEADER,
        GO_ON,
        FAIL_FORCES,
        STOP,
        STOP_LEADER,
        LOSE_POWER,
        LOSE_POWER_OF_LEADER,
        LOSE_POWER_OF_ALL,
        START,
        START_AGAIN,
        HAND_OVER,
        DEPOSE,
        DELAY_APPENDS,
        DELAY_APPENDS_OF_ALL,
        SUBMIT_LARGE
    }

    private final ReplicaGroup group;
    private final List<String> ids;
    private final Random random;
    private final CommandLedger ledger = new CommandLedger();
    private final List<String> steps = new ArrayList<>();
    private final long begin = System.nanoTime();

    /** All state machines of this run. A replica gets a new one each time it starts. */
    private final List<RecordingStateMachine> stateMachines = new ArrayList<>();

    /** The last known term of each replica before it stopped. */
    private final Map<String, Long> terms = new HashMap<>();

    /** The number of attempts to get a command acknowledged after recovery. */
    private int attempts;

    private ReplicaFaultSchedule(ReplicaGroup group, List<String> ids, Random random) {
        this.group = group;
        this.ids = ids;
        this.random = random;
        group.running().forEach(each -> stateMachines.add(each.machine()));
    }

    /** Runs the schedule of a seed, and returns the number of acknowledged commands. */
    static int run(long seed, Path directory) throws Exception {
        List<String> ids = List.of(seed + "a", seed + "b", seed + "c");
        try (ReplicaGroup group = ReplicaGroup.start(directory, ids, ELECTION_TIMEOUT)) {
            ReplicaFaultSchedule schedule = new ReplicaFaultSchedule(group, ids, new Random(seed));
            try {
                schedule.run();
            } catch (Exception | AssertionError e) {
                throw new AssertionError("after%n  %s%n%s".formatted(String.join("\n  ", schedule.steps), e), e);
            }
            return schedule.ledger.acknowledgements();
        }
    }

    private void run() throws Exception {
        List<CommandProducer> producers = new ArrayList<>();
        for (int i = 0; i < PRODUCERS; i++) {
            producers.add(new CommandProducer("p" + i, group, ledger, new Random(random.nextLong())));
        }
        producers.forEach(Thread::start);
        try {
            for (int round = 0; round < ROUNDS; round++) {
                awaitProgress();
                int count = 1 + random.nextInt(STEPS_MAX);
                for (int i = 0; i < count; i++) {
                    awaitNextStep(producers);
                    runStep(Step.values()[random.nextInt(Step.values().length)]);
                }
                awaitNextStep(producers);
                repairAll();
            }
        } finally {
            for (CommandProducer producer : producers) {
                producer.end();
            }
        }
        awaitProgress();
        awaitAgreement();
        verify();
    }

    private void awaitNextStep(List<CommandProducer> producers) throws InterruptedException {
        int millis = random.nextInt(STEP_MILLIS_MAX);
        sleepMillis(millis - BUSY_MILLIS);
        producers.forEach(producer -> producer.stayBusy(2 * BUSY_MILLIS));
        sleepMillis(Math.min(millis, BUSY_MILLIS));
    }

    private static void sleepMillis(long millis) throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(millis);
    }

    @SuppressWarnings("AnnotateFormatMethod") // @FormatMethod is not on the class path.
    private void logStep(String what, Object... which) {
        steps.add("%5d ms  %s"
                .formatted(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin), what.formatted(which)));
    }

    // --- steps ---

    private void runStep(Step step) throws IOException {
        // Draw these random values even if the step does not use them, so that later steps depend only on the seed.
        String one = ids.get(random.nextInt(ids.size()));
        String other = ids.get((ids.indexOf(one) + 1 + random.nextInt(ids.size() - 1)) % ids.size());
        int delayMillisMax = 1 << random.nextInt(10);
        Random own = new Random(random.nextLong());
        switch (step) {
            case CUT -> {
                logStep("cut %s -> %s", one, other);
                LinkFaults.cut(one, other);
            }
            case CUT_BOTH_WAYS -> {
                logStep("cut %s <-> %s", one, other);
                LinkFaults.cut(one, other);
                LinkFaults.cut(other, one);
            }
            case ISOLATE -> isolate(one);
            case ISOLATE_LEADER -> isolate(leaderOr(one));
            case ROUGHEN -> {
                logStep("roughen %s -> %s, %d ms", one, other, delayMillisMax);
                LinkFaults.degrade(one, other, delayMillisMax, own);
            }
            case ROUGHEN_ANSWERS -> {
                logStep("roughen answers of %s, %d ms", one, delayMillisMax);
                LinkFaults.degradeResponses(one, delayMillisMax, own);
            }
            case FAIL_SENDING -> {
                logStep("fail sending %s -> %s", one, other);
                SendFailures.failNext(one, other);
            }
            case RESTORE_LINKS, MEND_AGAIN -> {
                logStep("repair all links");
                group.restoreLinks();
            }
            case HANG -> hang(one);
            case HANG_LEADER -> hang(leaderOr(one));
            case GO_ON -> {
                logStep("all forces go on");
                group.running().forEach(each -> each.gate().open());
            }
            case FAIL_FORCES -> {
                for (Replica each : running(one)) {
                    logStep("fail forces of %s", one);
                    each.gate().failAll();
                }
            }
            case STOP -> stop(one);
            case STOP_LEADER -> stop(leaderOr(one));
            case LOSE_POWER -> losePower(running(one), own);
            case LOSE_POWER_OF_LEADER -> losePower(running(leaderOr(one)), own);
            case LOSE_POWER_OF_ALL -> losePower(List.copyOf(group.running()), own);
            case START, START_AGAIN -> startOne();
            case HAND_OVER -> handOver(leaderOr(one), other);
            case DEPOSE -> depose(other, one);
            case DELAY_APPENDS -> delayAppends(running(one), own);
            case DELAY_APPENDS_OF_ALL -> delayAppends(List.copyOf(group.running()), own);
            case SUBMIT_LARGE -> submitLarge(leaderOr(one));
        }
    }

    private List<Replica> running(String id) {
        return group.running().stream().filter(each -> each.id().equals(id)).toList();
    }

    private String leaderOr(String otherwise) {
        return group.running().stream()
                .filter(each -> each.info().isLeader())
                .map(Replica::id)
                .findFirst()
                .orElse(otherwise);
    }

    private void isolate(String id) {
        logStep("isolate %s", id);
        for (String other : ids) {
            if (!other.equals(id)) {
                LinkFaults.cut(id, other);
                LinkFaults.cut(other, id);
            }
        }
    }

    private void handOver(String from, String to) {
        for (Replica each : running(from)) {
            try {
                var _ = each.membership().transfer(to);
                logStep("hand over from %s to %s", from, to);
            } catch (IOException e) {
                logStep("%s is ending and hands over nothing", from);
            }
        }
    }

    private void depose(String leader, String next) {
        for (Replica each : running(next)) {
            try {
                each.membership().startElection(leader);
                logStep("depose %s by %s", leader, next);
            } catch (IOException e) {
                logStep("%s is ending or appending, and does not stand for election", next);
            }
        }
    }

    /** Delays the log writes of these replicas by a random time, which can span several elections. */
    private void delayAppends(List<Replica> replicas, Random own) throws IOException {
        for (Replica each : replicas) {
            int millis = own.nextInt(APPEND_DELAY_MILLIS_MAX);
            logStep("delay appends of %s, %d ms", each.id(), millis);
            LateAppends.holdUntil(
                    each, new CompletableFuture<Void>().completeOnTimeout(null, millis, TimeUnit.MILLISECONDS));
        }
    }

    private void submitLarge(String id) {
        for (Replica each : running(id)) {
            logStep("submit a large entry to %s", id);
            String text = "large:" + steps.size() + " ".repeat(ReplicaGroup.LARGE_ENTRY_BYTES);
            String remembered = RecordingStateMachine.abbreviate(text);
            // The ledger checks the order of each producer's commands. Large commands have no defined order, so record
            // each under its own producer name.
            var _ = each.journal().submit(command(text)).thenRun(() -> ledger.acknowledge(remembered, remembered));
        }
    }

    private void hang(String id) {
        for (Replica each : running(id)) {
            logStep("hang forces of %s", id);
            each.gate().shut();
        }
    }

    private void stop(String id) {
        for (Replica each : running(id)) {
            logStep("stop %s", id);
            terms.put(id, each.termOnDisk());
            each.gate().open();
            group.stop(each);
        }
    }

    private void losePower(Collection<Replica> replicas, Random own) throws IOException {
        List<Replica> healthy =
                replicas.stream().filter(each -> each.journal().isHealthy()).toList();
        logStep("power cut of %s", healthy.stream().map(Replica::id).toList());
        healthy.forEach(each -> terms.put(each.id(), each.termOnDisk()));
        for (Map.Entry<String, PowerCut> cut : group.losePower(healthy).entrySet()) {
            int torn = cut.getValue().restoreTorn(own);
            logStep("  %s has torn %d bytes", cut.getKey(), torn);
        }
        // losePower() cut all links of these replicas, so that they could not reach the others while stopping. Restore
        // all their links, including any that earlier steps had cut.
        healthy.forEach(each -> ids.forEach(other -> {
            LinkFaults.restore(each.id(), other);
            LinkFaults.restore(other, each.id());
        }));
    }

    /** Starts one replica that is stopped or whose log has failed. */
    private void startOne() throws IOException {
        for (String id : ids) {
            if (running(id).stream().noneMatch(each -> each.journal().isHealthy())) {
                start(id);
                return;
            }
        }
    }

    private void start(String id) throws IOException {
        stop(id);
        Replica started = group.start(id, LogPosition.START);
        long term = started.info().getCurrentTerm();
        logStep("start %s in term %d", id, term);
        stateMachines.add(started.machine());
        assertThat(term).as("term of %s after its restart", id).isGreaterThanOrEqualTo(terms.get(id));
    }

    // --- recovery and verification ---

    private void repairAll() throws IOException {
        logStep("all is well");
        group.restoreLinks();
        group.running().forEach(each -> each.gate().open());
        restartFailedReplicas();
    }

    /**
     * Waits until a command is acknowledged after the faults have been repaired. A replica's log can still fail now,
     * from an operation that started during a fault. Such a replica is restarted, as an operator would do.
     */
    private void awaitProgress() {
        await().atMost(RECOVERY_MAX).pollInterval(Duration.ofMillis(20)).until(() -> {
            restartFailedReplicas();
            reopenLogsIfNeeded();
            // Do not block until there is a leader. The election may need a replica that has just failed, which only
            // the next poll restarts.
            Optional<Replica> leader = ReplicaGroup.leaderNow(group.running());
            return leader.isPresent()
                    && leader.get()
                            .journal()
                            .submit(command("progress:" + attempts++))
                            .handle((answer, failure) -> failure == null)
                            .completeOnTimeout(false, PROGRESS_MAX.toMillis(), TimeUnit.MILLISECONDS)
                            .get();
        });
        logStep("a command is acknowledged");
    }

    private void restartFailedReplicas() throws IOException {
        for (String id : ids) {
            if (running(id).stream().noneMatch(each -> each.journal().isHealthy())) {
                start(id);
            }
        }
    }

    /** Simulates the node's periodic replica maintenance. */
    private void reopenLogsIfNeeded() throws IOException {
        for (Replica each : group.running()) {
            Optional<String> why = each.shard().whyToReopen();
            if (why.isPresent()) {
                logStep("open the log of %s again: %s", each.id(), why.get());
                each.shard().reopen();
            }
        }
    }

    private void awaitAgreement() {
        await().atMost(RECOVERY_MAX).pollInterval(Duration.ofMillis(20)).untilAsserted(() -> {
            // Keep restarting failed replicas, because an injected fsync error takes effect only at a replica's next
            // write.
            restartFailedReplicas();
            reopenLogsIfNeeded();
            assertThat(group.running().stream()
                            .map(each -> each.machine().applied().size())
                            .toList())
                    .as("how many commands each replica has applied")
                    .hasSize(ids.size())
                    .containsOnly(group.leader().machine().applied().size());
        });
        logStep("all have it");
    }

    private void verify() {
        RecordingStateMachine one = group.leader().machine();
        ledger.verify(one);
        for (RecordingStateMachine stateMachine : stateMachines) {
            int length = stateMachine.applied().size();
            assertThat(one.applied()).as("applied by the last leader").hasSizeGreaterThanOrEqualTo(length);
            assertThat(stateMachine.applied()).isEqualTo(one.applied().subList(0, length));
            assertThat(stateMachine.indexes()).isEqualTo(one.indexes().subList(0, length));
        }
    }
}
