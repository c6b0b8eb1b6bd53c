package io.mq.dist;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The Prometheus time series that a node exposes.
 *
 * @param text the node's metrics page, in the Prometheus text format
 */
record Metrics(String text) {
    private static final Set<String> ADDED_BY_PROMETHEUS = Set.of("job", "instance");
    private static final Pattern SELECTOR = Pattern.compile("\\b((?:mq|jvm|process)_\\w+)(\\{[^}]*}|)");
    private static final Pattern MATCHER = Pattern.compile("(\\w+)=~?\"([^\"]*)\"");

    /**
     * Matches the places outside selectors that refer to a label. For a label {@code a}, these are {@code by (a)},
     * {@code on (a)}, {@code label_values(…, a)}, {@code {{a}}} and {@code $labels.a}.
     */
    private static final Pattern LABELS =
            Pattern.compile("(?:\\b(?:by|on) \\(|^label_values\\(.*, |\\{\\{|\\$labels\\.)(\\w+(?:, \\w+)*)");

    /**
     * Checks a query against the node's metrics. Returns each selector that matches no series, and each label that the
     * query uses but its series lack.
     */
    List<String> missingFor(Query query) {
        List<String> missing = new ArrayList<>();
        List<String> selected = new ArrayList<>();
        SELECTOR.matcher(query.expression()).results().forEach(selector -> {
            List<String> series = text.lines()
                    .filter(line -> line.split("[ {]")[0].equals(selector.group(1)))
                    .toList();
            selected.addAll(series);
            if (series.isEmpty()
                    || !MATCHER.matcher(selector.group(2))
                            .results()
                            .allMatch(matcher -> has(series, matcher.group(1), matcher.group(2)))) {
                missing.add(selector.group());
            }
        });
        LABELS.matcher(query.expression() + "\n" + query.texts())
                .results()
                .flatMap(labels -> Stream.of(labels.group(1).split(", ")))
                .filter(label -> !has(selected, label, "$any"))
                .forEach(missing::add);
        return missing;
    }

    /**
     * Returns whether the series have the label with all of the given values.
     *
     * @param values the values, such as {@code dead|parked}. A dashboard variable, such as {@code $group}, matches any
     *     value.
     */
    private static boolean has(List<String> series, String label, String values) {
        Set<String> found = series.stream()
                .flatMap(line -> MATCHER.matcher(line).results())
                .filter(pair -> pair.group(1).equals(label))
                .map(pair -> pair.group(2))
                .collect(Collectors.toSet());
        return ADDED_BY_PROMETHEUS.contains(label)
                || (values.startsWith("$") ? !found.isEmpty() : found.containsAll(List.of(values.split("\\|"))));
    }
}
