package io.mq.bench.load;

import io.mq.bench.option.OutputMixin;
import io.mq.bench.server.ServerMixin;
import io.mq.bench.server.ServerMixin.Target;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;

/** Base class of the produce, consume and mixed benchmarks. Subclasses choose which load to run. */
abstract class LoadCommand implements Callable<Integer> {

    @Mixin
    private ServerMixin server;

    @Mixin
    private LoadMixin load;

    @Mixin
    private OutputMixin output;

    /** Runs the load and returns the results by name. */
    abstract Map<String, Object> run(LoadRun run) throws IOException, InterruptedException;

    @Override
    public final Integer call() throws Exception {
        try (Target target = server.open()) {
            Map<String, Object> results = new LinkedHashMap<>(run(new LoadRun(target.endpoint(), load)));
            results.putAll(target.memoryStatistics());
            output.print(results, System.out);
        }
        return 0;
    }
}
