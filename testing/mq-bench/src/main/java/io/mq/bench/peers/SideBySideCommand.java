package io.mq.bench.peers;

import io.mq.bench.option.WholeNumber;
import io.mq.bench.peers.broker.Peer;
import io.mq.bench.peers.broker.Topology;
import io.mq.bench.peers.workload.Workload;
import java.io.PrintStream;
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

    private static final int ROUNDS = 5;
    private static final int WARM_UP_SECONDS = 100;

    @Option(names = "--quick", description = "Run one short round without a warm-up, in about three minutes.")
    private boolean isQuick;

    @Option(
            names = "--runs",
            paramLabel = "N",
            converter = WholeNumber.FromOne.class,
            description = "Number of rounds. Medians and ranges are reported. Default: 5.")
    private Optional<Integer> runs = Optional.empty();

    @Mixin
    private RunMixin run;

    @Mixin
    private Tuning tuning;

    @Option(names = "--json", description = "Print one line of JSON for each workload and broker.")
    private boolean isJsonWanted;

    @Spec
    private CommandSpec spec;

    abstract List<Workload> workloads(Topology topology);

    /** Returns the names of the brokers to compare mq with. */
    abstract List<String> peers();

    /** Returns mq, with the client that it is measured with. */
    Peer mq(Tuning tuned) {
        return Peers.MQ;
    }

    @Override
    public Integer call() throws Exception {
        PrintStream comments = isJsonWanted ? System.err : System.out;
        requireValidTuning();
        Path existing = run.existingDirectory();
        Topology topology = run.topology();
        List<Peer> brokers =
                availableBrokers(workloads(topology).stream().anyMatch(Workload::needsQueueClient), comments);
        run.requireClients(workloads(topology), brokers);
        int rounds = runs.orElse(isQuick ? 1 : ROUNDS);
        RunPlan plan = new RunPlan(
                run.coldRounds(rounds),
                run.warmUpMax(isQuick ? 0 : WARM_UP_SECONDS),
                rounds,
                false,
                brokers,
                topology,
                run.fsyncDelay(),
                workloads(topology),
                run.budget(isQuick ? 1 : 2, isQuick),
                tuning.arguments(),
                existing);
        var _ = PeersRun.run(plan, isJsonWanted);
        return 0;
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

    private List<Peer> availableBrokers(boolean needsQueues, PrintStream comments) {
        List<Peer> present = new ArrayList<>(List.of(mq(tuning)));
        List<Peer> tuned = tuning.peers();
        for (String name : peers().stream().distinct().toList()) {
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
