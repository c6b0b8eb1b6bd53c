package io.mq.bench.option;

import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** The output options. Results are printed as a table, as JSON or as CSV. */
public final class OutputMixin {

    /** The minimum width of the table's name column. */
    private static final int NAME_CHARS = 24;

    @Option(names = "--json", description = "Print one line of JSON.")
    private boolean isJsonWanted;

    @Option(names = "--csv", description = "Print CSV: a header line and a line of values.")
    private boolean isCsvWanted;

    public boolean isHumanReadable() {
        return !isJsonWanted && !isCsvWanted;
    }

    /** Returns a consumer for progress lines. It discards them if the output is JSON or CSV. */
    public Consumer<String> progress(PrintStream out) {
        return isHumanReadable() ? out::println : line -> {};
    }

    /**
     * Prints the results. Nested maps become objects in JSON, and dotted names in the other formats.
     *
     * @param results the results in output order. Each value is a number, a nested map, or a string. Strings are not
     *     escaped, so they must not contain quotation marks.
     */
    public void print(Map<String, Object> results, PrintStream out) {
        if (isJsonWanted) {
            out.println(Json.of(results));
            return;
        }
        Map<String, Object> flat = new LinkedHashMap<>();
        flatten("", results, flat);
        if (isCsvWanted) {
            out.println(String.join(",", flat.keySet()));
            out.println(flat.values().stream().map(Json::plain).collect(Collectors.joining(",")));
        } else {
            int width = Math.max(
                    NAME_CHARS,
                    flat.keySet().stream().mapToInt(String::length).max().orElse(0));
            flat.forEach((name, value) -> out.printf("%-" + width + "s %16s%n", name, humanReadable(value)));
        }
    }

    private static void flatten(String prefix, Map<?, ?> results, Map<String, Object> flat) {
        results.forEach((name, value) -> {
            if (value instanceof Map<?, ?> inner) {
                flatten(prefix + name + ".", inner, flat);
            } else {
                flat.put(prefix + name, value);
            }
        });
    }

    private static String humanReadable(Object value) {
        if (value instanceof Double number) {
            return "%,.3f".formatted(number);
        }
        return value instanceof Long number ? "%,d".formatted(number) : value.toString();
    }
}
