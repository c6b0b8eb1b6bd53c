package io.mq.bench.peers;

import io.mq.bench.peers.broker.Peer;
import io.mq.bench.peers.broker.RunningBroker;
import io.mq.bench.peers.workload.Sample;
import io.mq.bench.peers.workload.Workload;
import io.mq.bench.process.BenchProcess;
import java.io.Closeable;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A child JVM that runs the clients for one broker. Each broker gets a fresh JVM with the same options. In a shared
 * JVM, the results would depend on JIT state and garbage left by the previous brokers' clients.
 */
final class LoadProcess implements Closeable {

    private final BenchProcess process;

    private LoadProcess(BenchProcess process) {
        this.process = process;
    }

    static LoadProcess launch(Peer broker, RunningBroker running, RunPlan plan) throws IOException {
        return new LoadProcess(BenchProcess.launch(
                "the load on " + broker.name(),
                ManagementFactory.getRuntimeMXBean().getInputArguments(),
                PeerLoadCommand.class,
                arguments(broker, running, plan)));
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

    long pid() {
        return process.pid();
    }

    /**
     * Runs one turn.
     *
     * @throws IOException if the process fails; the message includes its error output
     */
    Sample run(Workload workload, boolean isWarmUp) throws IOException {
        process.sendLine((isWarmUp ? PeerLoadCommand.WARM_UP : PeerLoadCommand.MEASURE) + " " + workload.label());
        Optional<String> line = process.nextLine();
        if (line.isEmpty()) {
            process.awaitSuccess();
        }
        return Sample.parse(line.orElseThrow());
    }

    /** Kills the process if it is still running. */
    @Override
    public void close() throws IOException {
        process.close();
    }
}
