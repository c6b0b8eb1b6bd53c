package io.mq.bench.store;

import io.mq.bench.option.WholeNumber;
import picocli.CommandLine.Option;

/** The option of benchmarks that repeat their measurement. */
final class RoundsMixin {

    @Option(
            names = "--rounds",
            converter = WholeNumber.FromOne.class,
            defaultValue = "3",
            description = "Number of rounds. The median is reported. Default: 3.")
    private int rounds;

    int count() {
        return rounds;
    }
}
