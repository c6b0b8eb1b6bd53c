package io.mq.bench.peers;

import io.mq.bench.peers.broker.CleanupStack;
import io.mq.bench.peers.broker.Peer;
import io.mq.bench.peers.broker.RunningBroker;
import io.mq.bench.peers.workload.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * Runs a comparison of brokers. Each repetition measures all brokers in turn (A, B, A, B, …), so that changing load on
 * the machine affects them equally. Only one broker and one client process run at a time.
 */
final class PeersRun {

    private final RunPlan plan;
    private final CleanupStack cleanup;
    private final Progress progress;
    private final Results results = new Results();

    PeersRun(RunPlan plan, CleanupStack cleanup, Progress progress) {
        this.plan = plan;
        this.cleanup = cleanup;
        this.progress = progress;
    }

    Results run() throws IOException {
        for (int run = 1; run <= plan.runs(); run++) {
            for (Peer broker : plan.brokers()) {
                measureBroker("run %d of %d, %s".formatted(run, plan.runs(), broker.name()), broker);
            }
        }
        return results;
    }

    private void measureBroker(String title, Peer broker) throws IOException {
        progress.show(title + ": starting");
        Path directory = cleanup.register(() -> BrokerRunDirectory.create(plan.directory()))
                .path();
        RunningBroker running = broker.start(directory, plan.topology(), cleanup);
        BrokerMemory memory = BrokerMemory.of(running.pids());
        progress.show(title + ": warming up");
        LoadProcess load = cleanup.register(() -> LoadProcess.launch(broker, running.addresses(), plan));
        Consumer<Workload> started = workload -> {
            memory.resetPeak();
            progress.show(title + ": " + workload.label());
        };
        load.follow(started, (workload, figures) -> {
            results.add(workload, broker.name(), figures);
            memory.peakBytes().ifPresent(bytes -> results.addRssPeak(workload, broker.name(), bytes));
            progress.measured(title, workload, figures);
        });
        progress.show(title + ": stopping");
        cleanup.release();
        progress.clear();
    }
}
