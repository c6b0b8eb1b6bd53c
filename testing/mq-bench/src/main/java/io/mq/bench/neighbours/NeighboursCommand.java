package io.mq.bench.neighbours;

import io.mq.bench.compare.Rounds;
import io.mq.bench.latency.Latencies;
import io.mq.bench.latency.PacedTraffic;
import io.mq.bench.option.WholeNumber;
import io.mq.bench.server.Endpoint;
import io.mq.bench.server.ServerMixin;
import io.mq.bench.server.ServerMixin.Target;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Measures the delivery latency of normal traffic, first alone and then alongside each kind of misbehaving client. */
@Command(
        name = "neighbours",
        description = "Measure how misbehaving clients (noisy neighbours) affect delivery latency. One"
                + " producer and one subscriber run at a fixed rate, first alone and then with each"
                + " neighbour.",
        sortOptions = false)
public final class NeighboursCommand implements Callable<Integer> {

    private static final String TOPIC = "bench-neighbours";
    private static final int BYTES = 100;

    /** The pause between measurements, which lets the effects of starting or stopping a misbehaving client subside. */
    private static final Duration SETTLING = Duration.ofSeconds(1);

    @Mixin
    private ServerMixin server;

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "NAME",
            converter = ToNeighbour.class,
            description = "Neighbours to run: damaged-frames, false-commits, endless-credit, resets,"
                    + " deaf-producers, deaf-consumers, wrong-passwords. Default: all.")
    private List<Neighbour> only = List.of(Neighbour.values());

    @Option(
            names = "--rate",
            converter = WholeNumber.FromOne.class,
            defaultValue = "1000",
            description = "Messages per second. Default: 1000.")
    private int rate;

    @Option(
            names = "--seconds",
            converter = WholeNumber.FromOne.class,
            defaultValue = "10",
            description = "Duration of each measurement in seconds. Default: 10.")
    private int seconds;

    @Option(
            names = "--rounds",
            converter = WholeNumber.FromOne.class,
            defaultValue = "3",
            description = "Number of rounds of all measurements. Default: 3.")
    private int rounds;

    @Option(
            names = "--warm-up",
            converter = WholeNumber.FromZero.class,
            defaultValue = "20",
            description = "Warm-up time in seconds before the first measurement. Default: 20.")
    private int warmUpSeconds;

    @Option(names = "--json", description = "Print a line of JSON for each neighbour.")
    private boolean isJsonWanted;

    private final Map<String, Effect> effects = new LinkedHashMap<>();

    @Override
    public Integer call() throws Exception {
        try (Target target = server.open();
                PacedTraffic traffic = new PacedTraffic(target.endpoint(), TOPIC, rate, BYTES)) {
            traffic.warmUp(Duration.ofSeconds(warmUpSeconds));
            Rounds.inOrder(rounds, sides()).run((round, neighbour) -> {
                if (neighbour.isEmpty()) {
                    System.err.printf("round %d of %d%n", round, rounds);
                    add(Effect.ALONE, 0, measure(traffic));
                } else {
                    measureWith(neighbour.get(), target.endpoint(), traffic);
                }
            });
        }
        List<Effect> all = new ArrayList<>(effects.values());
        System.out.print(isJsonWanted ? EffectTable.json(all) : EffectTable.text(all));
        return 0;
    }

    /** Returns the sides of a round. The first is the baseline, which has no neighbour. */
    private List<Optional<Neighbour>> sides() {
        List<Optional<Neighbour>> sides = new ArrayList<>();
        sides.add(Optional.empty());
        only.forEach(neighbour -> sides.add(Optional.of(neighbour)));
        return sides;
    }

    private void measureWith(Neighbour neighbour, Endpoint server, PacedTraffic traffic) throws IOException {
        System.err.printf("  %s: %s%n", neighbour.label(), neighbour.description());
        try (NeighbourProcess process = NeighbourProcess.launch(neighbour, server)) {
            traffic.warmUp(SETTLING);
            process.begin();
            Latencies latencies = measure(traffic);
            add(neighbour.label(), process.end(), latencies);
        }
        traffic.warmUp(SETTLING);
    }

    private Latencies measure(PacedTraffic traffic) throws IOException {
        return traffic.measure(Duration.ofSeconds(seconds));
    }

    /** Merges one round into the results. Percentiles are computed over all rounds combined. */
    private void add(String neighbour, long acts, Latencies latencies) {
        System.err.printf(
                Locale.ROOT, "  p99 with %s: %.3f ms%n", neighbour, Latencies.percentile(latencies.delivered(), 99));
        effects.merge(neighbour, new Effect(neighbour, acts, latencies.delivered()), (before, now) -> {
            before.delivered().add(now.delivered());
            return new Effect(neighbour, before.acts() + now.acts(), before.delivered());
        });
    }

    static final class ToNeighbour implements ITypeConverter<Neighbour> {

        @Override
        public Neighbour convert(String label) {
            return Neighbour.find(label)
                    .orElseThrow(() -> new TypeConversionException("unknown neighbour '%s'".formatted(label)));
        }
    }
}
