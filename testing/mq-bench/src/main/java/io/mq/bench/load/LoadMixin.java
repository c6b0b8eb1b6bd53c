package io.mq.bench.load;

import io.mq.batch.Compression;
import io.mq.bench.option.WholeNumber;
import picocli.CommandLine.Option;

/** The options that define a load: message size, rate, duration and the number of clients. */
final class LoadMixin {

    @Option(
            names = "--bytes",
            converter = WholeNumber.FromEight.class,
            description = "Payload size in bytes, at least 8. Default: 100.")
    int bytes = 100;

    @Option(
            names = "--partitions",
            converter = WholeNumber.FromOne.class,
            description = "Number of partitions. Default: 1.")
    int partitions = 1;

    @Option(
            names = "--producers",
            converter = WholeNumber.FromOne.class,
            description = "Number of producers, each with its own connection. Default: 1.")
    int producers = 1;

    @Option(
            names = "--consumers",
            converter = WholeNumber.FromOne.class,
            description = "Number of consumers, all in one group. Default: 1.")
    int consumers = 1;

    @Option(
            names = "--rate",
            converter = WholeNumber.FromZero.class,
            description = "Total messages per second, or 0 for no limit. Default: 0.")
    int rate = 0;

    @Option(names = "--codec", description = "Compression codec: NONE, LZ4 or ZSTD. Default: NONE.")
    Compression codec = Compression.NONE;

    @Option(
            names = "--seconds",
            converter = WholeNumber.FromOne.class,
            description = "Duration of the measurement in seconds. Default: 10.")
    int seconds = 10;

    @Option(
            names = "--warm-up",
            converter = WholeNumber.FromZero.class,
            description = "Warm-up time in seconds. Default: 10.")
    int warmUpSeconds = 10;
}
