package io.mq.cli.command;

import io.mq.cli.node.Route;
import io.mq.cli.shell.Json;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The filter and sort options of the commands that list topics or groups. */
final class ListOptions {

    @Parameters(paramLabel = "PREFIX", arity = "0..1", description = "Show only names that start with this prefix.")
    private String prefix;

    @Option(
            names = "--search",
            paramLabel = "TEXT",
            description = "Show only names that contain this text, ignoring case.")
    private String search;

    @Option(
            names = "--sort",
            paramLabel = "COLUMN",
            description = "Sort by a numeric column, such as lag, in descending order.")
    private String sort;

    @Option(
            names = {"--names", "-q"},
            description = "Print only the names, one per line.")
    private boolean isNamesOnly;

    Route route(String collection) {
        return Route.of(collection)
                .with("prefix", prefix)
                .with("search", search)
                .with("sort", sort == null ? null : member(sort));
    }

    /** Converts a column heading to its JSON member name, for example LAG_SECONDS to lagSeconds. */
    static String member(String column) {
        return column.matches("[a-z][a-zA-Z]*")
                ? column
                : Pattern.compile("[-_]([a-z])")
                        .matcher(column.toLowerCase(Locale.ROOT))
                        .replaceAll(word -> word.group(1).toUpperCase(Locale.ROOT));
    }

    void show(CliInvocation call, String name, List<Json> rows, String emptyMessage, String... columns) {
        if (isNamesOnly) {
            List<String> names = rows.stream().map(row -> row.text("name")).toList();
            call.show(Json.of(name, names), report -> report.lines(names));
        } else {
            call.list(name, rows, none(name) + ". " + emptyMessage, columns);
        }
    }

    private String none(String name) {
        if (search != null) {
            return "No matching " + name;
        }
        return prefix == null ? "No " + name : "No name begins with '" + prefix + "'";
    }
}
