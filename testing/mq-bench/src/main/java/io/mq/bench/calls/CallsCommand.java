package io.mq.bench.calls;

import io.mq.bench.calls.CallLoad.Api;
import io.mq.bench.calls.CallLoad.Step;
import io.mq.bench.compare.Summary;
import io.mq.bench.option.OutputMixin;
import io.mq.bench.option.WholeNumber;
import io.mq.bench.peers.broker.CleanupStack;
import io.mq.bench.server.Directories;
import io.mq.bench.server.Endpoint;
import io.mq.client.MqClient;
import io.mq.testkit.process.ServerOptions;
import io.mq.testkit.process.ServerProcess;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures how fast a new server reaches its warm rate with one request per message. */
@Command(
        name = "calls",
        description = {
            "Publish one message of 100 B per request with h2load, in steps of 5 s.",
            "Compares the first 10 s of new servers with a warm server, and gRPC's Publish with Ping.",
            "Takes eight minutes."
        },
        sortOptions = false)
public final class CallsCommand implements Callable<Integer> {

    private static final int FIRST_SECONDS = 10;
    private static final int STEP_SECONDS = 5;

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "API",
            description = "APIs to measure: grpc, rest. Default: both.")
    private List<Api> apis = List.of(Api.values());

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            converter = WholeNumber.FromZero.class,
            description = "Time that the warm server is under load before the rounds. Default: 60.")
    private int warmUpSeconds = 60;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            converter = WholeNumber.FromOne.class,
            description = "Number of rounds, each of which starts a new server. Default: 5.")
    private int rounds = 5;

    @Option(names = "--jar", paramLabel = "JAR", description = "The server's jar. Default: this build's.")
    private Optional<Path> jar = Optional.empty();

    @Mixin
    private OutputMixin output;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (jar.isPresent() && !Files.isRegularFile(jar.get())) {
            throw new IOException(
                    "--jar %s is not a file; specify the mq-server.jar of another build".formatted(jar.get()));
        }
        H2load.requireInstalled();
        Map<String, Object> results = new LinkedHashMap<>();
        results.put("workload", "calls");
        for (Api api : apis) {
            results.put(api.name().toLowerCase(Locale.ROOT), measure(api));
        }
        output.print(results, System.out);
        return 0;
    }

    /** Alternates new servers with a warm one, because a machine's speed can change within a minute. */
    private Map<String, Object> measure(Api api) throws IOException, InterruptedException {
        List<Step> first = new ArrayList<>();
        List<Step> warm = new ArrayList<>();
        List<Step> pings = new ArrayList<>();
        try (CleanupStack cleanup = CleanupStack.untilExit()) {
            CallLoad load = startServer(cleanup);
            warmUp(api, load);
            for (int round = 1; round <= rounds; round++) {
                first.add(report(api + " new server", firstSeconds(api)));
                warm.add(report(api + " round " + round, load.publish(api, STEP_SECONDS)));
                if (api == Api.GRPC) {
                    pings.add(report("Ping round " + round, load.ping(STEP_SECONDS)));
                }
            }
        }
        return results(first, warm, pings);
    }

    private void warmUp(Api api, CallLoad load) throws IOException, InterruptedException {
        for (int second = 0; second < warmUpSeconds; second += STEP_SECONDS) {
            report("%s from %d s".formatted(api, second), load.publish(api, STEP_SECONDS));
        }
        if (api == Api.GRPC) {
            // The first pings invalidate code that was compiled for Publish alone.
            report("Ping warm-up", load.ping(STEP_SECONDS));
            report(api + " warm-up", load.publish(api, STEP_SECONDS));
        }
    }

    private Step firstSeconds(Api api) throws IOException, InterruptedException {
        try (CleanupStack cleanup = CleanupStack.untilExit()) {
            return startServer(cleanup).publish(api, FIRST_SECONDS);
        }
    }

    private CallLoad startServer(CleanupStack cleanup) throws IOException {
        Path directory = Files.createTempDirectory("mq-bench");
        cleanup.<Closeable>register(() -> () -> Directories.delete(directory));
        ServerOptions options = ServerOptions.in(directory).asShipped();
        ServerProcess server = cleanup.register(
                () -> ServerProcess.launch(jar.map(options::withJar).orElse(options)));
        server.awaitReady();
        MqClient client = Endpoint.open(server.grpcAddress()).client();
        cleanup.<Closeable>register(() -> client::close);
        return CallLoad.prepare(server, client, directory);
    }

    /** Each list has one step per round, but REST has no pings. */
    static Map<String, Object> results(List<Step> first, List<Step> warm, List<Step> pings) {
        Map<String, Object> results = new LinkedHashMap<>();
        results.put("first_10s_per_s", summary(first, Step::perSecond).toResults());
        results.put("first_10s_to_warm", ratios(first, warm).toResults());
        results.put("warm_per_s", summary(warm, Step::perSecond).toResults());
        results.put(
                "warm_cpu_s_per_million",
                summary(warm, Step::cpuSecondsPerMillion).toResults());
        if (!pings.isEmpty()) {
            results.put("ping_per_s", summary(pings, Step::perSecond).toResults());
            results.put("publish_to_ping", ratios(warm, pings).toResults());
        }
        results.put(
                "failed",
                Stream.of(first, warm, pings)
                        .flatMap(List::stream)
                        .mapToLong(Step::failures)
                        .sum());
        return results;
    }

    private static Summary ratios(List<Step> steps, List<Step> baseline) {
        return Summary.of(IntStream.range(0, steps.size())
                .mapToObj(round ->
                        steps.get(round).perSecond() / baseline.get(round).perSecond())
                .toList());
    }

    private static Summary summary(List<Step> steps, Function<Step, Double> figure) {
        return Summary.of(steps.stream().map(figure).toList());
    }

    private Step report(String title, Step step) {
        output.progress(System.out)
                .accept("%-16s %,9.0f/s   server CPU %,7.1f s/million   %,d failed"
                        .formatted(title, step.perSecond(), step.cpuSecondsPerMillion(), step.failures()));
        return step;
    }
}
