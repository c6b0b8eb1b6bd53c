package io.mq.bench.peers;

import io.mq.bench.compare.Median;
import io.mq.bench.compare.Verdict;
import io.mq.bench.option.OtherBuildMixin;
import io.mq.bench.option.WholeNumber;
import io.mq.bench.peers.broker.Peer;
import io.mq.bench.peers.mq.MqPeer;
import io.mq.bench.peers.workload.Workload;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Compares this build's server with another build's, to find a regression before it is merged. */
@Command(
        name = "guard",
        description = {
            "Compare this build with another server jar in publishing, consuming, unary calls and latency.",
            "Both servers get this build's client and JVM options.",
            "Restarts servers and clients after every three rounds. Takes about five minutes.",
            "Exits with status 3 if a warm figure is worse by more than the tolerance in nearly all rounds."
        },
        sortOptions = false)
public final class GuardCommand implements Callable<Integer> {

    /** Distinct from 1, a failed run, and 2, a bad option. */
    private static final int REGRESSION = 3;

    /** The limit after each start, in addition to the server's own warm-up and the cold round. */
    private static final int WARM_UP_SECONDS = 5;

    /**
     * Two JVMs of the same build can differ by a quarter for as long as they run. With this many rounds per start, a
     * result needs three starts that agree.
     */
    private static final int ROUNDS_PER_START = 3;

    @Parameters(arity = "0..1", paramLabel = "JAR", description = "The baseline. Short for --jar JAR.")
    private Path jarParameter;

    @Mixin
    private OtherBuildMixin otherBuild;

    @Option(
            names = "--runs",
            paramLabel = "N",
            converter = WholeNumber.FromOne.class,
            description = "Number of warm rounds, at least 6. Default: 9, of which 8 must agree.")
    private int rounds = 9;

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "WORKLOAD",
            converter = PeersCommand.ToWorkload.class,
            description = "Workloads of 'peers' or 'queues' to run. Default: publish-100B, consume-100B,"
                    + " unary-publish, e2e-1000.")
    private List<Workload> workloads =
            List.of(Workload.PUBLISH_100B, Workload.CONSUME_100B, Workload.UNARY_PUBLISH, Workload.E2E_1000);

    @Option(
            names = "--tolerance",
            paramLabel = "PERCENT",
            converter = WholeNumber.FromZero.class,
            description = "The difference that does not count. Default: 5.")
    private int tolerancePercent = 5;

    @Mixin
    private RunMixin run;

    @Mixin
    private KafkaClientMixin kafkaClient;

    @Option(names = "--json", description = "Print JSON lines as 'peers' does, and the verdicts to standard error.")
    private boolean isJsonWanted;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Path jar = baselineJar();
        if (rounds < Verdict.ROUNDS_MIN) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--runs %d cannot tell a regression from noise; specify at least %d"
                            .formatted(rounds, Verdict.ROUNDS_MIN));
        }
        PrintStream comments = isJsonWanted ? System.err : System.out;
        List<Peer> builds = Stream.of(Peers.MQ, new MqPeer(Optional.of(jar)))
                .map(build -> kafkaClient.apply(build, new Tuning()))
                .toList();
        run.requireClients(workloads, builds);
        RunPlan plan = new RunPlan(
                Math.min(rounds, run.coldRounds(Math.ceilDiv(rounds, ROUNDS_PER_START))),
                run.warmUpMax(WARM_UP_SECONDS),
                rounds,
                true,
                builds,
                run.topology(),
                run.fsyncDelay(),
                workloads,
                run.budget(1, false),
                List.of(),
                run.existingDirectory());
        Outcome outcome = PeersRun.run(plan, isJsonWanted);
        return judge(outcome.warm(), builds, tolerancePercent / 100.0, comments::println);
    }

    private Path baselineJar() {
        try {
            Optional<Path> option = otherBuild.jar();
            if (option.isPresent() == (jarParameter != null)) {
                throw new ParameterException(spec.commandLine(), "specify one baseline, as JAR or as --jar JAR");
            }
            return option.isPresent() ? option.get() : OtherBuildMixin.requireFile(jarParameter);
        } catch (IOException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
    }

    /** Prints a verdict on each figure of the first build against the second, and returns the exit status. */
    static int judge(Results results, List<Peer> builds, double tolerance, Consumer<String> out) {
        out.accept("");
        boolean isWorse = false;
        for (Figure figure : results.figures()) {
            List<Double> ratios =
                    results.ratios(figure, builds.get(0).name(), builds.get(1).name());
            Verdict verdict = Verdict.of(ratios, figure.isHigherBetter(), tolerance);
            out.accept("%-36s%6.2f  %s".formatted(figure.label(), Median.of(ratios), verdict));
            isWorse |= verdict == Verdict.WORSE;
        }
        out.accept(
                isWorse
                        ? "This build is worse than the baseline."
                        : "No regression beyond the noise. To decide an UNCLEAR figure, use --only with more --runs.");
        return isWorse ? REGRESSION : 0;
    }
}
