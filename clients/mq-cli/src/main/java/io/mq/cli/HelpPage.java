package io.mq.cli;

import io.mq.cli.shell.Resources;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Renders the {@code --help} output. The examples come from the reference page cli.md, whose examples are all tested.
 */
final class HelpPage {

    private static final int EXAMPLES = 3;
    private static final int PAGE_COLUMNS = 80;
    private static final int TERM_COLUMNS = 28;

    private final StringBuilder text = new StringBuilder();

    private HelpPage() {}

    static String of(CommandSpec command) {
        return new HelpPage().write(command);
    }

    private String write(CommandSpec command) {
        text.append("Examples:\n");
        examples(command).forEach(example -> text.append("  ").append(example).append('\n'));
        paragraph("Usage: " + synopsis(command));
        paragraph(command.usageMessage().description());
        section(
                "Commands",
                CommandTree.subcommandsOf(command).stream()
                        .map(verb ->
                                row(List.of(verb.name()), verb.usageMessage().description())));
        section(
                "Arguments",
                command.positionalParameters().stream()
                        .filter(argument -> argument.description().length > 0)
                        .map(argument -> row(List.of(argument.paramLabel()), argument.description())));
        section(
                "Options",
                command.options().stream()
                        .filter(option -> !option.inherited() && !option.hidden())
                        .map(HelpPage::row));
        section(
                "Common options",
                command.options().stream().filter(OptionSpec::inherited).map(HelpPage::row));
        Stream.of(command.usageMessage().footer()).forEach(this::paragraph);
        if (command.aliases().length > 0) {
            paragraph("Aliases: " + String.join(", ", command.aliases()) + ".");
        }
        paragraph("Exit status: 0 success, 1 refused or failed, 2 usage error.");
        return text.toString();
    }

    /** Returns examples for a command. If the command has too few, examples of its parent command fill the list. */
    static List<String> examples(CommandSpec command) {
        List<String> all = Resources.text("cli.md")
                .lines()
                .filter(line -> line.startsWith("$ "))
                .map(line -> line.substring(2))
                .toList();
        return Stream.iterate(command, Objects::nonNull, CommandSpec::parent)
                .flatMap(each -> all.stream().filter(example -> (example + " ").contains(shortForm(each) + " ")))
                .distinct()
                .limit(EXAMPLES)
                .toList();
    }

    /** Returns the shortest way to invoke a command, such as {@code mq publish} for {@code mq message publish}. */
    static String shortForm(CommandSpec command) {
        return command.userObject() instanceof Runnable ? "mq " + command.name() : command.qualifiedName();
    }

    static String synopsis(CommandSpec command) {
        StringJoiner words = new StringJoiner(" ").add(command.qualifiedName());
        for (PositionalParamSpec argument : command.positionalParameters()) {
            String label = argument.paramLabel() + (argument.isMultiValue() ? "…" : "");
            words.add(argument.arity().min() == 0 ? "[" + label + "]" : label);
        }
        command.options().stream()
                .filter(OptionSpec::required)
                .forEach(option -> words.add(option.names()[0]).add(option.paramLabel()));
        return words.add(command.subcommands().isEmpty() ? "[OPTIONS]" : "COMMAND [OPTIONS]")
                .toString();
    }

    /** Formats an option with one line per long name, each followed by its short names. */
    private static String row(OptionSpec option) {
        String value = option.arity().min() > 0 ? "=" + option.paramLabel() : "";
        String names = Stream.of(option.names())
                .map(name -> name.startsWith("--") ? name + value : name)
                .collect(Collectors.joining(", "));
        return row(List.of(names.split(", (?=--)")), option.description());
    }

    private static String row(List<String> terms, String[] description) {
        Iterator<String> term = terms.iterator();
        Iterator<String> meaning =
                wrapped(description, PAGE_COLUMNS - TERM_COLUMNS).iterator();
        StringBuilder row = new StringBuilder();
        while (term.hasNext() || meaning.hasNext()) {
            String left = term.hasNext() ? "  " + term.next() : "";
            row.append(left);
            if (meaning.hasNext() && left.length() + 2 <= TERM_COLUMNS) {
                row.repeat(" ", TERM_COLUMNS - left.length()).append(meaning.next());
            }
            row.append('\n');
        }
        return row.toString();
    }

    private void section(String title, Stream<String> rows) {
        String body = rows.collect(Collectors.joining());
        if (!body.isEmpty()) {
            text.append('\n').append(title).append(":\n").append(body);
        }
    }

    private void paragraph(String... sentences) {
        text.append('\n')
                .append(String.join("\n", wrapped(sentences, PAGE_COLUMNS)))
                .append('\n');
    }

    private static List<String> wrapped(String[] sentences, int columns) {
        return Pattern.compile("\\S.{0," + (columns - 1) + "}(?= |$)|\\S+")
                .matcher(String.join(" ", sentences).replace("%%", "%"))
                .results()
                .map(MatchResult::group)
                .toList();
    }
}
