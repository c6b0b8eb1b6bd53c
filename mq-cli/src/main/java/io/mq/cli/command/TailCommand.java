package io.mq.cli.command;

import io.mq.cli.message.Search;
import io.mq.cli.message.Sink;
import io.mq.cli.node.Route;
import io.mq.cli.shell.Json;
import io.mq.cli.shell.Units;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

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

    @Option(
            names = {"--follow", "-f"},
            hidden = true)
    private boolean follows;

    @Mixin
    private PrintOptions print;

    public TailCommand(CliInvocation call) {
        this.call = call;
    }

    @Override
    public void run() {
        OptionValues.require(!(follows && exitsAtEnd), "specify --follow or --exit, not both");
        Sink sink = print.sink(call);
        Route tail = match.route("tail").with("max", Search.PAGE_MESSAGES_MAX);
        Route next = tail.with("last", last == 0 ? null : last);
        do {
            call.shell().stop().check();
            Json page = call.rest().get(next);
            match.messagesOf(page).forEach(sink::accept);
            sink.flush();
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
