package io.mq.cli.shell;

import com.google.gson.JsonArray;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Prints JSON objects as human-readable fields and tables, labelled with the JSON member names. Sections are separated
 * by blank lines.
 */
public final class Report {

    private static final String GAP = "  ";

    private final Shell shell;
    private boolean hasBegun;

    public Report(Shell shell) {
        this.shell = shell;
    }

    /** Prints one line for each named member that is present, or for all members if no names are given. */
    public Report fields(Json object, String... names) {
        List<String> shown = (names.length == 0 ? object.names().stream() : Stream.of(names))
                .filter(object::has)
                .toList();
        int width = shown.stream().mapToInt(String::length).max().orElse(0);
        return lines(shown.stream()
                .map(name -> name + " ".repeat(width - name.length()) + GAP + cell(object, name))
                .toList());
    }

    /** Prints a table with one row per object. Prints nothing if there are no rows. */
    public Report table(List<Json> rows, String... columns) {
        if (rows.isEmpty()) {
            return this;
        }
        List<StringBuilder> lines =
                Stream.generate(StringBuilder::new).limit(rows.size() + 1L).toList();
        for (String column : columns) {
            List<String> cells = new ArrayList<>();
            cells.add(column.replaceAll("(?=[A-Z])", "_").toUpperCase(Locale.ROOT));
            rows.forEach(row -> cells.add(cell(row, column)));
            int width = cells.stream().mapToInt(String::length).max().orElseThrow();
            boolean isNumeric = rows.stream().anyMatch(row -> row.isNumber(column));
            for (int at = 0; at < cells.size(); at++) {
                String cell = cells.get(at);
                String padding = " ".repeat(width - cell.length());
                lines.get(at)
                        .append(isNumeric ? padding + cell : cell + padding)
                        .append(GAP);
            }
        }
        return lines(lines.stream().map(line -> line.toString().stripTrailing()).toList());
    }

    public Report lines(List<String> lines) {
        if (hasBegun && !lines.isEmpty()) {
            shell.out().text("");
        }
        lines.forEach(line -> shell.out().text(PlainText.line(line)));
        hasBegun |= !lines.isEmpty();
        return this;
    }

    /** Formats a table cell. An empty value becomes "-", so that tools such as awk count the columns correctly. */
    private String cell(Json row, String name) {
        String text = row.members().get(name) instanceof JsonArray ? String.join(",", row.texts(name)) : row.text(name);
        if (!row.isNumber(name)) {
            return text.isEmpty() ? "-" : PlainText.line(shell.isOutputTerminal() ? rounded(name, text) : text);
        }
        if (shell.isOutputTerminal() && name.toLowerCase(Locale.ROOT).contains("bytes")) {
            return Units.size(row.number(name));
        }
        return text.contains(".") ? Units.tenths(Double.parseDouble(text)) : text;
    }

    /** Shortens a time to milliseconds, and an age to seconds. */
    static String rounded(String name, String text) {
        if (name.endsWith("Age") && text.matches("\\d{4,}ms")) {
            return Units.parseDuration(text)
                    .truncatedTo(ChronoUnit.SECONDS)
                    .toString()
                    .replace("PT", "")
                    .toLowerCase(Locale.ROOT);
        }
        return name.endsWith("At") ? text.replaceFirst("(\\.\\d{3})\\d+Z$", "$1Z") : text;
    }
}
