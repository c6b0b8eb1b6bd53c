package io.mq.bench.load;

import io.mq.batch.Compression;
import io.mq.bench.option.WholeNumber;
import picocli.CommandLine.Option;

/** The options that define a load: message size, rate, duration and the number of clients. */
public final class LoadMixin {

    @Option(
            names = "--bytes",
            converter = WholeNumber.FromEight.class,
            defaultValue = "100",
            description = "Payload size in bytes, at least 8. Default: 100.")
    int bytes;

    @Option(
            names = "--partitions",
            converter = WholeNumber.FromOne.class,
            defaultValue = "1",
            description = "Number of partitions. Default: 1.")
    int partitions;

    @Option(
            names = "--producers",
            converter = WholeNumber.FromOne.class,
            defaultValue = "1",
            description = "Number of producers, each with its own connection. Default: 1.")
    int producers;

    @Option(
            names = "--consumers",
            converter = WholeNumber.FromOne.class,
            defaultValue = "1",
            description = "Number of consumers, all in one group. Default: 1.")
    int consumers;

    @Option(
            names = "--rate",
            converter = WholeNumber.FromZero.class,
            defaultValue = "0",
            description = "Total messages per second, or 0 for no limit. Default: 0.")
    int rate;

    @Option(
            names = "--codec",
            defaultValue = "NONE",
            description = "Compression codec: NONE, LZ4 or ZSTD. Default: NONE.")
    Compression codec;

    @Option(
            names = "--seconds",
            converter = WholeNumber.FromOne.class,
            defaultValue = "10",
            description = "Duration of the measurement in seconds. Default: 10.")
    int seconds;

    @Option(
            names = "--warm-up",
            converter = WholeNumber.FromZero.class,
            defaultValue = "10",
            description = "Warm-up time in seconds. Default: 10.")
    int warmUpSeconds;

    LoadShape shape() {
        return new LoadShape(bytes, partitions, LoadShape.Spread.ROUND_ROBIN, codec);
    }
}
