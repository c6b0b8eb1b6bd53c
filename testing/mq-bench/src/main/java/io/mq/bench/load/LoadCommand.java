package io.mq.bench.load;

import io.mq.bench.option.OutputMixin;
import io.mq.bench.option.WholeNumber;
import io.mq.bench.process.CleanupStack;
import io.mq.bench.server.ServerMixin;
import io.mq.bench.server.ServerMixin.Target;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The produce, consume and mixed benchmarks, which share their options. */
public abstract class LoadCommand implements Callable<Integer> {

    @Command(
            name = "produce",
            description = "Measure producer throughput and acknowledgement latency, without consumers.",
            sortOptions = false)
    public static final class Produce extends LoadCommand {
        @Override
        Map<String, Object> run(LoadRun run) throws IOException, InterruptedException {
            return run.withProducers().run("produce");
        }
    }

    @Command(
            name = "consume",
            description = "Measure consumer throughput on previously published messages, without producers.",
            sortOptions = false)
    public static final class Consume extends LoadCommand {
        @Override
        Map<String, Object> run(LoadRun run) throws IOException, InterruptedException {
            return run.consume();
        }
    }

    @Command(
            name = "mixed",
            description = "Measure throughput and end-to-end latency with concurrent producers and consumers.",
            sortOptions = false)
    public static final class Mixed extends LoadCommand {
        @Override
        Map<String, Object> run(LoadRun run) throws IOException, InterruptedException {
            return run.withConsumers().withProducers().run("mixed");
        }
    }

    @Mixin
    private ServerMixin server;

    @Mixin
    private LoadMixin load;

    @Option(
            names = "--trace",
            paramLabel = "N",
            converter = WholeNumber.FromOne.class,
            description = "Trace with the OpenTelemetry SDK, and sample one in N traces. Default: no tracing.")
    private int sampledOneIn;

    @Mixin
    private OutputMixin output;

    /** Runs the load and returns the results by name. */
    abstract Map<String, Object> run(LoadRun run) throws IOException, InterruptedException;

    @Override
    public final Integer call() throws Exception {
        if (sampledOneIn > 0) {
            try {
                GlobalTracing.install(sampledOneIn);
            } catch (NoClassDefFoundError e) {
                throw new IOException(
                        "--trace needs the OpenTelemetry SDK, which the packages omit; run ./mq bench in a source checkout",
                        e);
            }
        }
        try (CleanupStack cleanup = CleanupStack.untilExit()) {
            Target target = server.open(cleanup);
            Map<String, Object> results = new LinkedHashMap<>(run(new LoadRun(target.endpoint(), load)));
            results.putAll(target.memoryStatistics());
            output.print(results, System.out);
        }
        return 0;
    }
}
