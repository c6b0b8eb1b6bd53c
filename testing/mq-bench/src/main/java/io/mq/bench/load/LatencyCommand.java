package io.mq.bench.load;

import io.mq.bench.option.OutputMixin;
import io.mq.bench.option.WholeNumber;
import io.mq.bench.process.CleanupStack;
import io.mq.bench.server.ServerMixin;
import io.mq.bench.server.ServerMixin.Target;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures publish-to-delivery latency at a fixed message rate. */
@Command(
        name = "latency",
        description = "Measure publish-to-delivery latency at a fixed rate, with one producer and one consumer.",
        sortOptions = false)
public final class LatencyCommand implements Callable<Integer> {

    @Mixin
    private ServerMixin server;

    @Option(
            names = "--rate",
            converter = WholeNumber.FromOne.class,
            defaultValue = "1000",
            description = "Messages per second. Default: 1000.")
    private int rate;

    @Option(
            names = "--bytes",
            converter = WholeNumber.FromEight.class,
            defaultValue = "100",
            description = "Payload size in bytes, at least 8. Default: 100.")
    private int bytes;

    @Option(
            names = "--seconds",
            converter = WholeNumber.FromOne.class,
            defaultValue = "20",
            description = "Duration of the measurement in seconds. Default: 20.")
    private int seconds;

    @Option(
            names = "--warm-up",
            converter = WholeNumber.FromZero.class,
            defaultValue = "20",
            description = "Warm-up time in seconds. Default: 20.")
    private int warmUpSeconds;

    @Mixin
    private OutputMixin output;

    @Override
    public Integer call() throws Exception {
        LoadMixin load = new LoadMixin();
        load.rate = rate;
        load.bytes = bytes;
        load.seconds = seconds;
        load.warmUpSeconds = warmUpSeconds;
        try (CleanupStack cleanup = CleanupStack.untilExit()) {
            Target target = server.open(cleanup);
            Map<String, Object> results = new LoadRun(target.endpoint(), load).latencies();
            results.putAll(target.memoryStatistics());
            output.print(results, System.out);
        }
        return 0;
    }
}
