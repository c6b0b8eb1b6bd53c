package io.mq.bench.peers;

import io.mq.bench.compare.Rounds;
import io.mq.bench.peers.broker.Peer;
import io.mq.bench.peers.workload.Disk;
import io.mq.bench.peers.workload.Sample;
import io.mq.bench.peers.workload.Workload;
import io.mq.bench.process.CleanupStack;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.LongSupplier;

/**
 * Runs a comparison of brokers. Only one broker is under load at a time.
 *
 * <ol>
 * <li>In each cold round, each broker starts with an empty directory and runs all workloads at once.
 * <li>The brokers of the last cold round keep running, and warm up.
 * <li>In each warm round, the brokers take turns at each workload. The two sides of a ratio are thus measured within
 *     seconds, under nearly the same background load.
 * </ol>
 *
 * <p>With {@link RunPlan#isWarmAfterEachStart}, a warm-up and a share of the warm rounds follow every cold round.
 */
final class PeersRun {

    /** A workload is warm once the JIT compilers of broker and client use less than this during a turn. */
    private static final double WARM_COMPILER_CORES = 0.1;

    private final RunPlan plan;
    private final List<String> launcher;
    private final CleanupStack cleanup;
    private final Progress progress;
    private final Map<Peer, Contestant> contestants = new LinkedHashMap<>();
    private final Outcome outcome = new Outcome(new Results(), new Results());

    private int starts;

    private PeersRun(RunPlan plan, CleanupStack cleanup, Progress progress) throws IOException {
        this.plan = plan;
        this.launcher = plan.fsyncDelay().launcher();
        this.cleanup = cleanup;
        this.progress = progress;
    }

    /** Prints the settings, the progress and the results. With JSON, only the results go to standard output. */
    static Outcome run(RunPlan plan, boolean isJsonWanted) throws IOException, InterruptedException {
        PrintStream comments = isJsonWanted ? System.err : System.out;
        SettingsReport.print(plan, comments);
        if (plan.hasSustainedLoad()) {
            new Disk(plan.directory()).requireSpaceFor(plan.budget().sustained());
        }
        try (CleanupStack cleanup = CleanupStack.untilExit()) {
            Outcome outcome = new PeersRun(plan, cleanup, new Progress(comments)).run();
            System.out.print(
                    isJsonWanted
                            ? JsonLines.of(outcome, plan.brokers(), plan.topology(), plan.fsyncDelay())
                            : ResultTable.of(outcome, plan.brokers()));
            return outcome;
        }
    }

    private Outcome run() throws IOException, InterruptedException {
        try {
            if (!plan.isWarmAfterEachStart()) {
                Rounds.rotating(plan.coldRounds(), plan.brokers()).run(this::coldTurn);
                for (Peer broker : plan.brokers()) {
                    warmUp(broker);
                }
            }
            Rounds.rotating(plan.warmRounds(), plan.brokers()).run(plan.workloads(), this::warmTurn);
            return outcome;
        } catch (IOException e) {
            if (cleanup.isOver()) {
                // After Ctrl-C, the exception only means that the child processes were killed, so do not report it.
                // System.exit blocks until the cleanup hook has finished.
                progress.clear();
                System.exit(1);
            }
            throw e;
        } finally {
            progress.clear();
        }
    }

    private void coldTurn(int round, Peer broker) throws IOException, InterruptedException {
        String title = "cold %d of %d, %s".formatted(round, plan.coldRounds(), broker.name());
        progress.show(title + ": starting");
        contestants.put(broker, Contestant.start(broker, plan, launcher, cleanup));
        for (Workload workload : plan.workloads()) {
            measure(title, broker, workload, outcome.cold());
        }
        if (round == plan.coldRounds()) {
            contestants.get(broker).settle();
        } else {
            contestants.clear();
            cleanup.release();
        }
    }

    /** Replaces all brokers and their clients, and takes them through a cold round and a warm-up. */
    private void restart() throws IOException, InterruptedException {
        contestants.clear();
        cleanup.release();
        List<Peer> brokers = new ArrayList<>(plan.brokers());
        Collections.rotate(brokers, starts++);
        String title = "cold %d of %d".formatted(starts, plan.coldRounds());
        progress.show(title + ": starting");
        startTogether(brokers);
        for (Peer broker : brokers) {
            for (Workload workload : plan.workloads()) {
                measure(title + ", " + broker.name(), broker, workload, outcome.cold());
            }
            warmUp(broker);
        }
    }

    /** Saves time, because a starting server leaves cores idle. */
    private void startTogether(List<Peer> brokers) throws IOException, InterruptedException {
        Map<Peer, FutureTask<Contestant>> starting = new LinkedHashMap<>();
        for (Peer broker : brokers) {
            starting.put(broker, new FutureTask<>(() -> Contestant.start(broker, plan, launcher, cleanup)));
            new Thread(starting.get(broker), "start-" + broker.name()).start();
        }
        for (Peer broker : brokers) {
            try {
                contestants.put(broker, starting.get(broker).get());
            } catch (ExecutionException e) {
                throw new IOException(
                        "%s did not start: %s"
                                .formatted(broker.name(), e.getCause().getMessage()),
                        e);
            }
        }
    }

    /** Cycles through the workloads, because one workload can invalidate code that was compiled for another. */
    private void warmUp(Peer broker) throws IOException, InterruptedException {
        Contestant contestant = contestants.get(broker);
        Deque<Workload> compiling = new ArrayDeque<>(plan.workloads());
        long start = System.nanoTime();
        while (!compiling.isEmpty()
                && System.nanoTime() - start < plan.warmUpMax().toNanos()) {
            Workload workload = compiling.remove();
            progress.show("warm-up, %s: %s".formatted(broker.name(), workload.label()));
            CoreUse compilers = new CoreUse(contestant.cpu()::compilerNanos);
            var _ = contestant.run(workload, true);
            if (compilers.cores() >= WARM_COMPILER_CORES) {
                compiling.add(workload);
            }
        }
        progress.warmedUp(broker.name(), Duration.ofNanos(System.nanoTime() - start), List.copyOf(compiling));
        contestant.settle();
    }

    private void warmTurn(int round, Workload workload, Peer broker) throws IOException, InterruptedException {
        if (plan.isWarmAfterEachStart() && (round - 1) * plan.coldRounds() / plan.warmRounds() >= starts) {
            restart();
        }
        if (workload == Workload.SUSTAINED_1KIB && broker.equals(plan.brokers().get(0))) {
            progress.show("warm %d of %d, disk".formatted(round, plan.warmRounds()));
            outcome.warm()
                    .addDiskRate(new Disk(plan.directory())
                            .messagesPerSecond(plan.budget().sustained()));
            contestants.get(broker).settle();
        }
        String title = "warm %d of %d, %s".formatted(round, plan.warmRounds(), broker.name());
        measure(title, broker, workload, outcome.warm());
        contestants.get(broker).settle();
    }

    private void measure(String title, Peer broker, Workload workload, Results results) throws IOException {
        progress.show(title + ": " + workload.label());
        Contestant contestant = contestants.get(broker);
        contestant.memory().resetPeak();
        CoreUse compilers = new CoreUse(contestant.cpu()::compilerNanos);
        CoreUse waiting = new CoreUse(() -> contestants.values().stream()
                .filter(other -> !other.equals(contestant))
                .mapToLong(other -> other.cpu().nanos())
                .sum());
        Sample sample = contestant.run(workload, false);
        results.add(workload, broker.name(), sample);
        contestant.memory().peakBytes().ifPresent(bytes -> results.addRssPeak(workload, broker.name(), bytes));
        progress.measured(title, workload, sample, compilers.cores(), waiting.cores());
    }

    /** Measures the average number of busy cores since its creation. */
    private record CoreUse(LongSupplier cpuNanos, long cpuNanosBefore, long startNanos) {
        CoreUse(LongSupplier cpuNanos) {
            this(cpuNanos, cpuNanos.getAsLong(), System.nanoTime());
        }

        double cores() {
            return (double) Math.max(0, cpuNanos.getAsLong() - cpuNanosBefore) / (System.nanoTime() - startNanos);
        }
    }
}
