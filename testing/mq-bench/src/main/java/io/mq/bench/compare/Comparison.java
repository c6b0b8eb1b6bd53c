package io.mq.bench.compare;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Compares two rates by measuring them alternately over several rounds, so that background load on the machine affects
 * both equally.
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

    /** The median rate of each side over all rounds. */
    public record Medians(double measured, double reference) {

        public double ratio() {
            return measured / reference;
        }

        /** Returns both medians and their ratio as named results. */
        public Map<String, Object> toResults() {
            return new TreeMap<>(Map.of("measured", measured, "reference", reference, "ratio", ratio()));
        }
    }

    /**
     * Measures both sides in one discarded warm-up round and then in the given number of rounds.
     *
     * @param rounds at least 1
     */
    public Medians run(int rounds) throws IOException, InterruptedException {
        List<Double> measuredRates = new ArrayList<>();
        List<Double> referenceRates = new ArrayList<>();
        for (int round = 0; round <= rounds; round++) {
            double referenceRate = reference.rate().perSecond();
            double measuredRate = measured.rate().perSecond();
            report(round == 0 ? "warm-up" : "round " + round, measuredRate, referenceRate);
            if (round > 0) {
                measuredRates.add(measuredRate);
                referenceRates.add(referenceRate);
            }
        }
        Medians medians = new Medians(Median.of(measuredRates), Median.of(referenceRates));
        report("median", medians.measured(), medians.reference());
        return medians;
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
