package io.mq.bench.load;

import io.mq.bench.option.OutputMixin;
import io.mq.bench.option.WholeNumber;
import io.mq.bench.server.ServerMixin;
import io.mq.bench.server.ServerMixin.Target;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Base class of the produce, consume and mixed benchmarks. Subclasses choose which load to run. */
abstract class LoadCommand implements Callable<Integer> {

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
        try (Target target = server.open()) {
            Map<String, Object> results = new LinkedHashMap<>(run(new LoadRun(target.endpoint(), load)));
            results.putAll(target.memoryStatistics());
            output.print(results, System.out);
        }
        return 0;
    }
}
