package io.mq.cli.command;

import io.mq.cli.message.MissingNames;
import io.mq.cli.message.Search;
import io.mq.cli.message.Sink;
import io.mq.cli.node.Route;
import io.mq.cli.shell.Json;
import io.mq.cli.shell.Units;
import java.util.Map;
import java.util.Stack;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(name = "tail", description = "Print a topic's latest messages, then follow new ones.")
public final class TailCommand implements Runnable {

    private final CliInvocation call;

    @Mixin
    private MatchOptions match;

    @Option(
            names = {"--last", "-n"},
            paramLabel = "N",
            description = "Start with the last N messages, up to 1000. Default: 10.")
    private Integer last = 10;

    @Option(
            names = {"--exit", "-e"},
            description = "Exit instead of waiting for new messages.")
    private boolean exitsAtEnd;

    @Option(names = "--follow", hidden = true)
    private boolean follows;

    @Option(names = "-f", hidden = true, preprocessor = FormatOrFollow.class)
    private boolean hasShortFollow;

    /** The argument after a {@code -f} that meant "follow". */
    private String afterShortFollow = "";

    @Spec
    private CommandSpec spec;

    @Mixin
    private PrintOptions print;

    /** {@code -f} means "format" in kcat and "follow" in tail(1). A placeholder in the next argument tells them apart. */
    public static final class FormatOrFollow implements IParameterPreprocessor {
        @Override
        public boolean preprocess(
                Stack<String> arguments, CommandSpec command, ArgSpec option, Map<String, Object> info) {
            TailCommand tail = (TailCommand) command.userObject();
            String next = arguments.isEmpty() ? "" : arguments.peek();
            if (next.matches("(?s)(?!--?[a-zA-Z]).*%[sSkKhtpoTR](?![a-z]).*")) {
                tail.print.setFormat(arguments.pop());
                return true;
            }
            tail.afterShortFollow = next;
            return false;
        }
    }

    public TailCommand(CliInvocation call) {
        this.call = call;
    }

    @Override
    public void run() {
        if (hasShortFollow
                && afterShortFollow.equals(spec.positionalParameters().get(1).getValue())) {
            call.shell()
                    .printStatus("Searching for '" + afterShortFollow
                            + "': -f means --follow unless a format such as '%k %s' comes next.");
        }
        OptionValues.require(!((follows || hasShortFollow) && exitsAtEnd), "specify --follow or --exit, not both");
        Sink sink = print.sink(call);
        Route tail = match.route("tail").with("max", Search.PAGE_MESSAGES_MAX);
        Route next = tail.with("last", last == 0 ? null : last);
        MissingNames missing = new MissingNames();
        do {
            call.shell().stop().check();
            Json page = call.rest().get(next);
            match.messagesOf(page).forEach(sink::accept);
            sink.flush();
            missing.add(page);
            missing.report(call.shell());
            if (page.has("unsearched")) {
                call.shell()
                        .printStatus(
                                "The scan limit was reached with %s not searched; 'mq message search' scans the whole topic."
                                        .formatted(Units.count(page.number("unsearched"), "older message")));
            }
            next = tail.with("cursor", page.text("cursor")).with("wait", "25s");
        } while (!exitsAtEnd);
    }
}
