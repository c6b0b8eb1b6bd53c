package io.mq.cli;

import io.mq.cli.command.CliInvocation;
import io.mq.cli.node.ContextStore;
import io.mq.cli.node.RestClient;
import io.mq.cli.node.Route;
import io.mq.cli.shell.ExitException;
import io.mq.cli.shell.Shell;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;

/**
 * Computes candidates for the shell completion scripts. The label of an option or argument, such as {@code TOPIC},
 * determines which values are offered.
 */
final class Completer {

    /** A special candidate that makes the completion script complete a file name itself. */
    private static final String FILES = ":files";

    /** The request timeout. It is short because the user's shell blocks during the request. */
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final Shell shell;
    private final List<String> previousWords;
    private final String currentWord;

    /** The global options typed so far, such as {@code --server}. They select the node to query. */
    private final List<String> globalOptions = new ArrayList<>();

    /** @param words the words after {@code mq}, up to and including the possibly empty word at the cursor */
    Completer(Shell shell, List<String> words) {
        this.shell = shell;
        this.previousWords = words.subList(0, Math.max(0, words.size() - 1));
        this.currentWord = words.isEmpty() ? "" : words.getLast();
    }

    List<String> candidates() {
        try {
            // Drop candidates with special characters, because the shell would insert them unquoted.
            return all().stream()
                    .filter(word ->
                            word.equals(FILES) || (word.startsWith(currentWord) && word.matches("[\\p{L}\\d_.@=-]+")))
                    .toList();
        } catch (ExitException | ParameterException e) {
            return List.of();
        }
    }

    private List<String> all() {
        CommandSpec command =
                CommandTree.of(new CliInvocation(shell), shell, previousWords).getCommandSpec();
        int arguments = 0;
        for (Iterator<String> words = previousWords.iterator(); words.hasNext(); ) {
            String word = words.next();
            OptionSpec option = command.optionsMap().get(word.split("=", 2)[0]);
            if (option != null) {
                boolean takesNext = option.arity().min() > 0 && !word.contains("=");
                if (takesNext && !words.hasNext()) {
                    return values(option, currentWord);
                }
                String whole = takesNext ? word + "=" + words.next() : word;
                if (option.scopeType() == ScopeType.INHERIT) {
                    globalOptions.add(whole);
                }
            } else if (command.subcommands().containsKey(word)) {
                command = command.subcommands().get(word).getCommandSpec();
            } else if (!word.startsWith("-")) {
                arguments++;
            }
        }
        return next(command, arguments);
    }

    private List<String> next(CommandSpec command, int arguments) {
        if (CommandTree.isLauncherCommand(command)) {
            return List.of(FILES);
        }
        String[] assignment = currentWord.split("=", 2);
        OptionSpec option = command.optionsMap().get(assignment[0]);
        if (assignment.length == 2 && option != null) {
            return values(option, assignment[1]).stream()
                    .map(value -> value.equals(FILES) ? value : assignment[0] + "=" + value)
                    .toList();
        }
        if (currentWord.startsWith("-")) {
            return CommandTree.longOptions(command);
        }
        return command.positionalParameters().stream()
                .filter(parameter -> parameter.index().contains(arguments))
                .findFirst()
                .map(parameter -> values(parameter, currentWord))
                .orElseGet(() -> CommandTree.subcommandNames(command));
    }

    private List<String> values(ArgSpec argument, String prefix) {
        String label = argument.paramLabel();
        return switch (label) {
            case "FILE", "DIR" -> List.of(FILES);
            case "TOPIC" -> node().firstNames("topic", prefix);
            case "GROUP" -> node().firstNames("group", prefix);
            case "NODE" ->
                node().get(Route.of("cluster")).objects("nodes").stream()
                        .map(node -> node.text("nodeId"))
                        .toList();
            case "SNAPSHOT" ->
                node().get(Route.of("snapshots")).objects("snapshots").stream()
                        .map(snapshot -> snapshot.text("id"))
                        .toList();
            case "XID" ->
                node().get(Route.of("transactions")).objects("transactions").stream()
                        .map(transaction -> transaction.text("xid"))
                        .toList();
            case "CONTEXT" -> ContextStore.open(shell).names();
            case "POSITION" -> List.of("earliest", "latest");
            default -> label.contains("|") ? List.of(label.split("\\|")) : List.of();
        };
    }

    private RestClient node() {
        CliInvocation call = new CliInvocation(shell);
        new CommandLine(call).parseArgs(globalOptions.toArray(String[]::new));
        return new RestClient(call.target().resolve(), TIMEOUT, shell.stop(), warning -> {});
    }
}
