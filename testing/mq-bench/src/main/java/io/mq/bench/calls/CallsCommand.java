package io.mq.bench.calls;

import io.mq.bench.calls.CallLoad.Api;
import io.mq.bench.calls.CallLoad.Step;
import io.mq.bench.compare.Rounds;
import io.mq.bench.compare.Samples;
import io.mq.bench.compare.Summary;
import io.mq.bench.option.OtherBuildMixin;
import io.mq.bench.option.OutputMixin;
import io.mq.bench.option.WholeNumber;
import io.mq.bench.process.CleanupStack;
import io.mq.bench.server.Endpoint;
import io.mq.bench.server.HeapAllocation;
import io.mq.bench.server.Servers;
import io.mq.client.MqClient;
import io.mq.testkit.process.ServerOptions;
import io.mq.testkit.process.ServerProcess;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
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
            "Also reports the start time, the first 2 s after it, and the heap bytes allocated per call.",
            "With --jar, measures that build instead of this one. Takes eight minutes."
        },
        sortOptions = false)
public final class CallsCommand implements Callable<Integer> {

    private static final int FIRST_SECONDS = 10;
    private static final int STEP_SECONDS = 5;

    /** What a round measures. REST has no ping. */
    enum Side {
        NEW_SERVER,
        WARM_SERVER,
        PING
    }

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

    @Mixin
    private OtherBuildMixin otherBuild;

    @Mixin
    private OutputMixin output;

    @Override
    public Integer call() throws IOException, InterruptedException {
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
        List<Side> sides = api == Api.GRPC ? List.of(Side.values()) : List.of(Side.NEW_SERVER, Side.WARM_SERVER);
        Samples<Side, Step> steps = new Samples<>();
        Samples<Api, FirstSeconds> starts = new Samples<>();
        try (CleanupStack cleanup = CleanupStack.untilExit()) {
            CallLoad load = startServer(cleanup);
            load.countAllocation(cleanup);
            warmUp(api, load);
            Rounds.inOrder(rounds, sides).run((round, side) -> steps.add(side, step(api, load, round, side, starts)));
        }
        Map<String, Object> results = results(steps);
        results.put("start_s", starts.summary(api, FirstSeconds::startSeconds).toResults());
        results.put(
                "ready_to_load_s",
                starts.summary(api, FirstSeconds::loadDelaySeconds).toResults());
        results.put(
                "first_2s_per_s", starts.summary(api, FirstSeconds::perSecond).toResults());
        return results;
    }

    private Step step(Api api, CallLoad load, int round, Side side, Samples<Api, FirstSeconds> starts)
            throws IOException, InterruptedException {
        return switch (side) {
            case NEW_SERVER -> report(api + " new server", firstSeconds(api, starts));
            case WARM_SERVER -> report(api + " round " + round, load.publish(api, STEP_SECONDS));
            case PING -> report("Ping round " + round, load.ping(STEP_SECONDS));
        };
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

    private Step firstSeconds(Api api, Samples<Api, FirstSeconds> starts) throws IOException, InterruptedException {
        try (CleanupStack cleanup = CleanupStack.untilExit()) {
            return startServer(cleanup).publishFirst(api, FIRST_SECONDS, start -> starts.add(api, start));
        }
    }

    private CallLoad startServer(CleanupStack cleanup) throws IOException {
        Optional<Path> jar = otherBuild.jar();
        Path directory = cleanup.temporaryDirectory();
        ServerOptions options = Servers.shipped(directory, jar).with(HeapAllocation.ON_LOOPBACK);
        Instant launched = Instant.now();
        ServerProcess server = Servers.start(options, cleanup);
        Instant ready = Instant.now();
        MqClient client = Endpoint.open(server.grpcAddress()).client();
        cleanup.<Closeable>register(() -> client::close);
        return CallLoad.prepare(server, client, directory, launched, ready);
    }

    static Map<String, Object> results(Samples<Side, Step> steps) {
        Map<String, Object> results = new LinkedHashMap<>();
        results.put("first_10s_per_s", rate(steps, Side.NEW_SERVER));
        results.put("first_10s_to_warm", ratio(steps, Side.NEW_SERVER, Side.WARM_SERVER));
        results.put("warm_per_s", rate(steps, Side.WARM_SERVER));
        results.put(
                "warm_cpu_s_per_million",
                steps.summary(Side.WARM_SERVER, Step::cpuSecondsPerMillion).toResults());
        if (!steps.of(Side.PING).isEmpty()) {
            results.put("ping_per_s", rate(steps, Side.PING));
            results.put("publish_to_ping", ratio(steps, Side.WARM_SERVER, Side.PING));
        }
        results.put(
                "failed",
                Stream.of(Side.values())
                        .map(steps::of)
                        .flatMap(List::stream)
                        .mapToLong(Step::failures)
                        .sum());
        heapBytes(steps, Side.WARM_SERVER).ifPresent(bytes -> results.put("warm_heap_bytes_per_call", bytes));
        heapBytes(steps, Side.PING).ifPresent(bytes -> results.put("ping_heap_bytes_per_call", bytes));
        return results;
    }

    private static Optional<Map<String, Object>> heapBytes(Samples<Side, Step> steps, Side side) {
        return steps.of(side).stream().anyMatch(step -> step.heapBytes() > 0)
                ? Optional.of(steps.summary(side, Step::heapBytesPerCall).toResults())
                : Optional.empty();
    }

    private static Map<String, Object> rate(Samples<Side, Step> steps, Side side) {
        return steps.summary(side, Step::perSecond).toResults();
    }

    private static Map<String, Object> ratio(Samples<Side, Step> steps, Side measured, Side reference) {
        return Summary.of(steps.ratios(measured, reference, Step::perSecond)).toResults();
    }

    private Step report(String title, Step step) {
        output.progress(System.out)
                .accept("%-16s %,9.0f/s   server CPU %,7.1f s/million   %,d failed"
                        .formatted(title, step.perSecond(), step.cpuSecondsPerMillion(), step.failures()));
        return step;
    }
}
