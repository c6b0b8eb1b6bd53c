package io.mq.bench.micro;

import java.util.concurrent.Callable;
import org.openjdk.jmh.profile.GCProfiler;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs the JMH microbenchmarks in this package. */
@Command(
        name = "micro",
        description = {
            "Run JMH microbenchmarks of the journal, batch format, segment reads, publishing and"
                    + " delivery, with allocation profiling.",
            "Takes a few minutes."
        },
        sortOptions = false)
public final class MicroCommand implements Callable<Integer> {

    private static final int WARM_UPS = 3;
    private static final int MEASUREMENTS = 5;

    @Parameters(
            paramLabel = "PATTERN",
            arity = "0..1",
            defaultValue = "io.mq.bench.micro.*",
            description = "A regular expression for the names of the benchmarks to run. Default: all.")
    private String pattern;

    @Option(names = "--quick", description = "Run each benchmark for one second, for a rough estimate.")
    private boolean isQuick;

    @Override
    public Integer call() throws Exception {
        TimeValue time = TimeValue.seconds(isQuick ? 1 : 2);
        ChainedOptionsBuilder options = new OptionsBuilder()
                .include(pattern)
                .forks(1)
                .warmupIterations(isQuick ? 1 : WARM_UPS)
                .warmupTime(time)
                .measurementIterations(isQuick ? 1 : MEASUREMENTS)
                .measurementTime(time)
                .addProfiler(GCProfiler.class);
        var _ = new Runner(options.build()).run();
        return 0;
    }
}
