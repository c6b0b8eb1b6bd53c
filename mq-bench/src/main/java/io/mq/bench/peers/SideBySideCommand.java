package io.mq.bench.peers;

import io.mq.bench.peers.broker.CleanupStack;
import io.mq.bench.peers.broker.Peer;
import io.mq.bench.peers.broker.Topology;
import io.mq.bench.peers.chart.PeersChart;
import io.mq.bench.peers.workload.Workload;
import io.mq.bench.server.Directories;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Base class of the commands that run the same workloads on mq and on other brokers. */
abstract class SideBySideCommand implements Callable<Integer> {

    @Option(names = "--quick", description = "Run once with short measurements, in under three minutes.")
    private boolean isQuick;

    @Option(
            names = "--cluster",
            description = "Run three local nodes of each broker with three replicas. A message is acknowledged"
                    + " when at least two nodes have it.")
    private boolean isCluster;

    @Mixin
    private Tuning tuning;

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description = "Directory for the brokers' temporary data, created if missing. Default: the system's"
                    + " temporary directory.")
    private Path directory = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(
            names = "--chart",
            paramLabel = "FILE",
            description = "Also write an SVG chart, with one panel per workload and one bar per broker.")
    private Path chart;

    @Option(names = "--json", description = "Print one line of JSON for each workload and broker.")
    private boolean isJsonWanted;

    @Spec
    private CommandSpec spec;

    abstract int runs(boolean isQuick);

    abstract List<Workload> workloads(Topology topology);

    /** Returns the names of the brokers to compare mq with. */
    abstract List<String> peers();

    @Override
    public Integer call() throws Exception {
        PrintStream comments = isJsonWanted ? System.err : System.out;
        requireValidTuning();
        requireWritableChart();
        Path existing = existingDirectory();
        Topology topology = isCluster ? Topology.CLUSTER : Topology.ALONE;
        List<Peer> brokers =
                availableBrokers(workloads(topology).stream().anyMatch(Workload::needsQueueClient), comments);
        RunPlan plan = new RunPlan(
                runs(isQuick), brokers, topology, workloads(topology), isQuick, tuning.arguments(), existing);
        SettingsReport.print(plan, comments);
        try (CleanupStack cleanup = CleanupStack.untilExit()) {
            Results results = results(plan, cleanup);
            String lines = JsonLines.of(results, brokers, topology);
            System.out.print(isJsonWanted ? lines : ResultTable.of(results, brokers));
            if (chart != null) {
                Files.writeString(chart, PeersChart.of(lines.lines().toList()));
            }
            return 0;
        }
    }

    private Results results(RunPlan plan, CleanupStack cleanup) throws IOException {
        Progress progress = new Progress(isJsonWanted);
        try {
            return new PeersRun(plan, cleanup, progress).run();
        } catch (IOException e) {
            progress.clear();
            if (cleanup.isOver()) {
                // After Ctrl-C, the exception only means that the child processes were killed, so do not report it.
                // System.exit blocks until the cleanup hook has finished.
                System.exit(1);
            }
            throw e;
        }
    }

    private void requireValidTuning() {
        try {
            tuning.requireValid();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--kafka-producer: %s; see https://kafka.apache.org/documentation/#producerconfigs"
                            .formatted(e.getMessage()),
                    e);
        }
    }

    /** Checks the chart's path before the benchmark starts, so that a bad path does not waste a run of half an hour. */
    private void requireWritableChart() {
        if (chart != null && (Files.isDirectory(chart) || !Files.isDirectory(parent(chart)))) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--chart %s cannot be written; specify a file in an existing directory".formatted(chart));
        }
    }

    private static Path parent(Path file) {
        return file.toAbsolutePath().getParent();
    }

    private Path existingDirectory() {
        try {
            return Directories.create(directory);
        } catch (IOException e) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--data-dir %s cannot be used: %s; specify a new or existing directory on a disk with enough free space"
                            .formatted(directory, e.getMessage()),
                    e);
        }
    }

    private List<Peer> availableBrokers(boolean needsQueues, PrintStream comments) {
        List<Peer> present = new ArrayList<>(List.of(Peers.MQ));
        List<Peer> tuned = tuning.peers();
        for (String name : peers()) {
            Peer peer = Peers.find(name, tuned).orElseThrow();
            Optional<String> absence = needsQueues && peer.queueSettings().isEmpty()
                    ? Optional.of("this program has no queue workers for it")
                    : peer.unavailableReason();
            if (absence.isEmpty()) {
                present.add(peer);
            } else {
                comments.printf("%s is skipped: %s%n", peer.name(), absence.get());
            }
        }
        return present;
    }
}
