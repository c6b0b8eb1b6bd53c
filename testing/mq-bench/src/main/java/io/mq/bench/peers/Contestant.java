package io.mq.bench.peers;

import io.mq.bench.peers.broker.Peer;
import io.mq.bench.peers.broker.RunningBroker;
import io.mq.bench.peers.workload.Sample;
import io.mq.bench.peers.workload.Workload;
import io.mq.bench.process.BenchProcess;
import io.mq.bench.process.CleanupStack;
import io.mq.bench.process.CpuTime;
import io.mq.testkit.process.Programs;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A started broker and its client process, which stay idle while other brokers take their turns.
 *
 * @param load a child JVM that runs the clients. Each broker gets a fresh JVM with the same options. In a shared
 *     JVM, the results would depend on JIT state and garbage left by the previous brokers' clients.
 */
record Contestant(RunningBroker running, BenchProcess load) {

    /** Long enough to measure CPU time that advances in steps of 10 ms. */
    private static final Duration QUIET_INTERVAL = Duration.ofMillis(200);

    /** Above the CPU use of an idle node, and far below that of a JIT compiler or GC at work. */
    private static final double QUIET_CORES_PER_NODE = 0.15;

    /** Limits the wait for a broker that never becomes quiet. The results report its CPU use. */
    private static final int QUIET_INTERVALS_MAX = 50;

    static Contestant start(Peer broker, RunPlan plan, List<String> launcher, CleanupStack cleanup) throws IOException {
        Path directory = cleanup.temporaryDirectory(plan.directory());
        RunningBroker running = broker.start(directory, plan.topology(), launcher, cleanup);
        BenchProcess load = cleanup.register(() -> BenchProcess.launch(
                "the load on " + broker.name(),
                ManagementFactory.getRuntimeMXBean().getInputArguments(),
                PeerLoadCommand.class,
                arguments(broker, running, plan)));
        return new Contestant(running, load);
    }

    private static List<String> arguments(Peer broker, RunningBroker running, RunPlan plan) {
        List<String> arguments = new ArrayList<>(
                List.of("--broker", broker.clientName(), "--addresses", String.join(",", running.addresses())));
        running.pids().forEach(pid -> arguments.add("--pids=" + pid));
        arguments.add("--measured=" + plan.budget().measured());
        arguments.add("--sustained=" + plan.budget().sustained());
        arguments.add("--data-dir=" + plan.directory());
        arguments.addAll(plan.tuning());
        if (plan.budget().isQuick()) {
            arguments.add("--quick");
        }
        return arguments;
    }

    /**
     * Runs one turn.
     *
     * @throws IOException if the process fails; the message includes its error output
     */
    Sample run(Workload workload, boolean isWarmUp) throws IOException {
        load.sendLine((isWarmUp ? PeerLoadCommand.WARM_UP : PeerLoadCommand.MEASURE) + " " + workload.label());
        Optional<String> line = load.nextLine();
        if (line.isEmpty()) {
            load.awaitSuccess();
        }
        return Sample.parse(line.orElseThrow());
    }

    BrokerMemory memory() {
        return BrokerMemory.of(running.pids());
    }

    /** Returns the CPU time of the broker and its client together. */
    CpuTime cpu() {
        return new CpuTime(
                Stream.concat(running.pids().stream(), Stream.of(load.pid())).toList());
    }

    /**
     * Waits for the work that a turn leaves behind, such as JIT compilation and write-back, so that it does not slow down
     * the next broker. Suspending the processes instead would expire their sessions and start elections.
     */
    void settle() throws IOException, InterruptedException {
        CpuTime cpu = cpu();
        double quietNanos = QUIET_CORES_PER_NODE * running.pids().size() * QUIET_INTERVAL.toNanos();
        for (int i = 0; i < QUIET_INTERVALS_MAX; i++) {
            long before = cpu.nanos();
            Thread.sleep(QUIET_INTERVAL);
            if (cpu.nanos() - before <= quietNanos) {
                break;
            }
        }
        Programs.run("sync");
    }
}
