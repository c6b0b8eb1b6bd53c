package io.mq.bench.store;

import io.mq.bench.compare.Median;
import io.mq.bench.option.OutputMixin;
import io.mq.bench.peers.broker.CleanupStack;
import io.mq.bench.server.Directories;
import java.io.Closeable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** A benchmark that works in a temporary directory, and reports the median of each figure's samples. */
abstract class SampledCommand implements Callable<Integer> {

    static final double MIB = 1 << 20;

    @Mixin
    private OutputMixin output;

    @Spec
    private CommandSpec spec;

    private final Map<String, List<Double>> samples = new LinkedHashMap<>();

    /** Takes the samples. All that is registered with {@code cleanup} is closed afterwards, and on Ctrl-C. */
    abstract void measure(Path directory, CleanupStack cleanup) throws Exception;

    @Override
    public final Integer call() throws Exception {
        try (CleanupStack cleanup = CleanupStack.untilExit()) {
            Path directory = Files.createTempDirectory("mq-bench");
            cleanup.<Closeable>register(() -> () -> Directories.delete(directory));
            measure(directory, cleanup);
        }
        Map<String, Object> results = new LinkedHashMap<>();
        results.put("workload", spec.name());
        samples.forEach((name, values) -> results.put(name, Median.of(values)));
        output.print(results, System.out);
        return 0;
    }

    /** Records a sample and returns it. */
    final double add(String name, double value) {
        output.progress(System.out).accept("  %s: %,.3f".formatted(name, value));
        samples.computeIfAbsent(name, first -> new ArrayList<>()).add(value);
        return value;
    }

    static double secondsSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e9;
    }
}
