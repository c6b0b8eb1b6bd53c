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
            "Publish one message of 100 B per request with h2load, in steps of 5 s from the moment a new"
                    + " server is ready.",
            "Compares the first 10 s with the warm rate, and gRPC's Publish with Ping. Takes four minutes."
        },
        sortOptions = false)
public final class CallsCommand implements Callable<Integer> {

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "API",
            description = "APIs to measure, each on a new server: grpc, rest. Default: both.")
    private List<Api> apis = List.of(Api.values());

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            converter = WholeNumber.FromZero.class,
            description = "Time under load between the first 10 s and the warm rounds. Default: 50.")
    private int warmUpSeconds = 50;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            converter = WholeNumber.FromOne.class,
            description = "Number of warm rounds. Default: 5.")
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
            results.put(api.name().toLowerCase(Locale.ROOT), onNewServer(api));
        }
        output.print(results, System.out);
        return 0;
    }

    private Map<String, Object> onNewServer(Api api) throws IOException, InterruptedException {
        try (CleanupStack cleanup = CleanupStack.untilExit()) {
            Path directory = Files.createTempDirectory("mq-bench");
            cleanup.<Closeable>register(() -> () -> Directories.delete(directory));
            ServerOptions options = ServerOptions.in(directory).asShipped();
            ServerProcess server = cleanup.register(
                    () -> ServerProcess.launch(jar.map(options::withJar).orElse(options)));
            server.awaitReady();
            try (MqClient client = Endpoint.open(server.grpcAddress()).client()) {
                return measure(api, CallLoad.prepare(server, client, directory));
            }
        }
    }

    private Map<String, Object> measure(Api api, CallLoad load) throws IOException, InterruptedException {
        List<Step> steps = new ArrayList<>();
        for (int second = 0; second - 10 < warmUpSeconds; second += CallLoad.STEP_SECONDS) {
            steps.add(report("%s from %d s".formatted(api, second), load.publish(api)));
        }
        List<Step> warm = new ArrayList<>();
        List<Step> pings = new ArrayList<>();
        if (api == Api.GRPC) {
            // The first pings invalidate code that was compiled for Publish alone.
            report("Ping warm-up", load.ping());
            report(api + " warm-up", load.publish(api));
        }
        for (int round = 1; round <= rounds; round++) {
            if (api == Api.GRPC) {
                pings.add(report("Ping round " + round, load.ping()));
            }
            warm.add(report(api + " round " + round, load.publish(api)));
        }
        return results(steps.subList(0, 10 / CallLoad.STEP_SECONDS), warm, pings);
    }

    static Map<String, Object> results(List<Step> first, List<Step> warm, List<Step> pings) {
        double firstRate = first.stream().mapToDouble(Step::perSecond).average().orElseThrow();
        Summary warmRate = summary(warm, Step::perSecond);
        Map<String, Object> results = new LinkedHashMap<>();
        results.put("first_10s_per_s", firstRate);
        results.put("first_10s_to_warm", firstRate / warmRate.median());
        results.put("warm_per_s", warmRate.toResults());
        results.put(
                "warm_cpu_s_per_million",
                summary(warm, Step::cpuSecondsPerMillion).toResults());
        if (!pings.isEmpty()) {
            List<Double> ratios = IntStream.range(0, warm.size())
                    .mapToObj(round ->
                            warm.get(round).perSecond() / pings.get(round).perSecond())
                    .toList();
            results.put("ping_per_s", summary(pings, Step::perSecond).toResults());
            results.put("publish_to_ping", Summary.of(ratios).toResults());
        }
        results.put(
                "failed",
                Stream.of(first, warm, pings)
                        .flatMap(List::stream)
                        .mapToLong(Step::failures)
                        .sum());
        return results;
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
