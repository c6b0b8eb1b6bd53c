package io.mq.bench.neighbours;

import io.mq.bench.option.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Formats the results as a table or as JSON. The first entry must be the baseline without a misbehaving client. */
final class EffectTable {

    private EffectTable() {}

    static String text(List<Effect> effects) {
        StringBuilder text = new StringBuilder("%-16s %12s %9s %9s %9s %14s%n"
                .formatted("neighbour", "acts", "p50 ms", "p99 ms", "p99.9 ms", "p99/baseline"));
        for (Effect effect : effects) {
            text.append("%-16s %,12d %9.3f %9.3f %9.3f %14.2f%n"
                    .formatted(
                            effect.neighbour(),
                            effect.acts(),
                            effect.millis(50),
                            effect.millis(99),
                            effect.millis(99.9),
                            effect.p99Ratio(effects.get(0))));
        }
        return text.toString();
    }

    /** Formats each result as one line of JSON. */
    static String json(List<Effect> effects) {
        return effects.stream()
                .map(effect -> Json.of(results(effect, effects.get(0))) + System.lineSeparator())
                .collect(Collectors.joining());
    }

    private static Map<String, Object> results(Effect effect, Effect alone) {
        Map<String, Object> results = new LinkedHashMap<>();
        results.put("workload", "neighbours");
        results.put("neighbour", effect.neighbour());
        results.put("acts", effect.acts());
        results.put("p50", effect.millis(50));
        results.put("p99", effect.millis(99));
        results.put("p99.9", effect.millis(99.9));
        results.put("p99_ratio", effect.p99Ratio(alone));
        return results;
    }
}
