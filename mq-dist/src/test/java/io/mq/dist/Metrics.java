package io.mq.dist;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The series that a node exposes.
 *
 * @param text in Prometheus' format
 */
record Metrics(String text) {
    private static final Set<String> ADDED_BY_PROMETHEUS = Set.of("job", "instance");
    private static final Pattern SELECTOR = Pattern.compile("\\b((?:mq|jvm|process)_\\w+)(\\{[^}]*}|)");
    private static final Pattern MATCHER = Pattern.compile("(\\w+)=~?\"([^\"]*)\"");

    /** Matches labels in {@code by (a, b)}, {@code label_values(…, a)}, a legend's braces and {@code $labels.a}. */
    private static final Pattern LABELS =
            Pattern.compile("(?:\\b(?:by|on) \\(|^label_values\\(.*, |\\{\\{|\\$labels\\.)(\\w+(?:, \\w+)*)");

    /**
     * Returns what the query uses but the node does not expose: selectors that match no series, and labels that none of
     * the selected series has.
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
     * @param values the label values that must all occur, separated by pipes; a dashboard variable matches any value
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
