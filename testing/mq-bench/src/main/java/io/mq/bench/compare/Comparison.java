package io.mq.bench.compare;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * The most common use of {@link Rounds}: compares two rates after a warm-up round.
 *
 * @param progress receives one line of text per round
 */
public record Comparison(Side measured, Side reference, Consumer<String> progress) {

    /** A repeatable throughput measurement. */
    @FunctionalInterface
    public interface Rate {
        double perSecond() throws IOException, InterruptedException;
    }

    /** @param name the label in progress output */
    public record Side(String name, Rate rate) {}

    /**
     * Measures both sides in one discarded warm-up round and then in the given number of rounds.
     *
     * @param rounds at least 1
     */
    public Medians run(int rounds) throws IOException, InterruptedException {
        measure(1, round -> "warm-up");
        Medians medians = measure(rounds, round -> "round " + round);
        report("median", medians.measured(), medians.reference());
        return medians;
    }

    private Medians measure(int rounds, IntFunction<String> title) throws IOException, InterruptedException {
        Samples<Side, Double> rates = new Samples<>();
        Rounds.inOrder(rounds, List.of(reference, measured)).run((round, side) -> {
            rates.add(side, side.rate().perSecond());
            if (side.equals(measured)) {
                report(title.apply(round), rates.last(measured), rates.last(reference));
            }
        });
        return rates.medians(measured, reference, rate -> rate);
    }

    private void report(String title, double measuredRate, double referenceRate) {
        progress.accept("%-8s %s %,9.0f/s   %s %,9.0f/s   ratio %.2f"
                .formatted(
                        title,
                        measured.name(),
                        measuredRate,
                        reference.name(),
                        referenceRate,
                        measuredRate / referenceRate));
    }
}
