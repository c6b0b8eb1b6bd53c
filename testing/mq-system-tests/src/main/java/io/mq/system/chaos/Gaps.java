package io.mq.system.chaos;

import io.mq.system.chaos.fault.Fault;
import io.mq.system.chaos.fault.FaultKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Collects how long each fault interrupted service. A gap is a period in which a client of a healthy node made no
 * progress.
 */
final class Gaps {

    /**
     * The gaps of one round.
     *
     * @param producerMillis the longest time that a producer went without an acknowledgement
     * @param consumerMillis the longest time that the measuring consumer went without a delivery
     */
    record Gap(long producerMillis, long consumerMillis) {}

    /** The gaps in client progress, by kind of fault and by the role of the affected node, such as leader. */
    private final Map<FaultKind, Map<String, List<Gap>>> gaps = new TreeMap<>();

    void add(Fault fault, Gap gap) {
        gaps.computeIfAbsent(fault.kind(), kind -> new TreeMap<>())
                .computeIfAbsent(fault.role(), role -> new ArrayList<>())
                .add(gap);
    }

    /** Returns the number of rounds for each kind of fault. */
    String faultsJson() {
        return gaps.entrySet().stream()
                .map(each -> "\"%s\": %d"
                        .formatted(
                                each.getKey().text(),
                                each.getValue().values().stream()
                                        .mapToInt(List::size)
                                        .sum()))
                .collect(Collectors.joining(", ", "{", "}"));
    }

    String producersJson() {
        return json(all(), Gap::producerMillis);
    }

    String consumersJson() {
        return json(all(), Gap::consumerMillis);
    }

    private List<Gap> all() {
        return gaps.values().stream()
                .flatMap(roles -> roles.values().stream().flatMap(List::stream))
                .toList();
    }

    /** Returns the gaps in the producers' progress as JSON, by kind of fault and by the role of the affected node. */
    String byFaultJson() {
        return gaps.entrySet().stream()
                .map(each -> "\"%s\": %s"
                        .formatted(
                                each.getKey().text(),
                                each.getValue().entrySet().stream()
                                        .map(role -> "\"%s\": %s"
                                                .formatted(role.getKey(), json(role.getValue(), Gap::producerMillis)))
                                        .collect(Collectors.joining(", ", "{", "}"))))
                .collect(Collectors.joining(", ", "{", "}"));
    }

    private static String json(List<Gap> gaps, ToLongFunction<Gap> millis) {
        return "{\"n\": %d, \"p50\": %d, \"max\": %d}".formatted(gaps.size(), median(gaps, millis), max(gaps, millis));
    }

    /** Returns a table with a row for each kind of fault and role. */
    String table() {
        StringBuilder lines = new StringBuilder("""
                                                     gap of producers, ms   of consumers, ms
                fault              victim        rounds        p50        max        p50        max
                """);
        gaps.forEach((kind, roles) ->
                roles.forEach((role, each) -> lines.append("%-18s %-12s %,7d %,10d %,10d %,10d %,10d%n"
                        .formatted(
                                kind.text(),
                                role,
                                each.size(),
                                median(each, Gap::producerMillis),
                                max(each, Gap::producerMillis),
                                median(each, Gap::consumerMillis),
                                max(each, Gap::consumerMillis)))));
        return lines.toString().stripTrailing();
    }

    private static long median(List<Gap> gaps, ToLongFunction<Gap> millis) {
        long[] sorted = gaps.stream().mapToLong(millis).sorted().toArray();
        return sorted.length == 0 ? 0 : sorted[sorted.length / 2];
    }

    private static long max(List<Gap> gaps, ToLongFunction<Gap> millis) {
        return gaps.stream().mapToLong(millis).max().orElse(0);
    }
}
