package io.mq.bench.peers.chart;

import io.mq.bench.peers.chart.Panel.Bar;
import io.mq.bench.peers.workload.Workload;
import java.io.IOException;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Charts the results of {@code mq bench peers}, with one panel per workload and one bar per broker. */
public final class PeersChart {

    /** The names of the broker whose bars are highlighted, with its own client and with Kafka's. */
    private static final Set<String> OWN = Set.of("mq", "mq-kafka");

    private PeersChart() {}

    /**
     * @param jsonLines the output of {@code mq bench peers --json}
     * @return an SVG document
     * @throws IOException if a line is not a valid result; the message identifies the line
     */
    public static String of(List<String> jsonLines) throws IOException {
        List<ResultLine> results = ResultLine.parse(jsonLines);
        Map<Workload, Map<String, ResultLine>> byWorkload = new EnumMap<>(Workload.class);
        Map<String, String> durabilities = new LinkedHashMap<>();
        for (ResultLine result : results) {
            ResultLine other = byWorkload
                    .computeIfAbsent(result.workload(), absent -> new LinkedHashMap<>())
                    .put(result.broker(), result);
            if (other != null) {
                throw new IOException(
                        "there are two results of %s for %s; pass the output of a single run of mq bench peers"
                                .formatted(result.broker(), result.workload()));
            }
            durabilities.put(result.broker(), result.durability());
        }
        // Kafka's producer batches, so its counterpart is send-100B, not one call per message.
        Set<String> unary =
                byWorkload.getOrDefault(Workload.UNARY_PUBLISH, Map.of()).keySet();
        if (byWorkload.size() > 1 && unary.stream().anyMatch(broker -> broker.startsWith("kafka"))) {
            byWorkload.remove(Workload.UNARY_PUBLISH);
        }
        return BarChart.draw(
                title(durabilities, results.get(0).nodes()),
                byWorkload.values().stream()
                        .map(brokers -> panel(List.copyOf(brokers.values())))
                        .toList(),
                footnotes(durabilities));
    }

    private static String title(Map<String, String> durabilities, int nodes) {
        String title = "mq beside " + String.join(", ", others(durabilities));
        return nodes > 1 ? "%s; %d nodes of each".formatted(title, nodes) : title;
    }

    private static List<String> footnotes(Map<String, String> durabilities) {
        return Stream.concat(
                        Stream.of("Durability of an acknowledged message:"),
                        durabilities.entrySet().stream()
                                .map(broker -> "%s: %s".formatted(broker.getKey(), broker.getValue())))
                .toList();
    }

    private static List<String> others(Map<String, String> durabilities) {
        return durabilities.keySet().stream()
                .filter(broker -> !OWN.contains(broker))
                .toList();
    }

    private static Panel panel(List<ResultLine> results) {
        ResultLine any = results.get(0);
        String title =
                any.workload().label() + any.figure().map(name -> ", " + name).orElse("");
        String better = any.workload().measure().isHigherBetter() ? "more" : "less";
        return new Panel(
                title,
                "%s, %s is better".formatted(any.unit(), better),
                results.stream()
                        .map(result -> new Bar(result.broker(), result.value(), OWN.contains(result.broker())))
                        .toList());
    }
}
