package io.mq.cli.command;

import io.mq.cli.message.Search;
import io.mq.cli.message.Sink;
import io.mq.cli.node.Route;
import io.mq.cli.shell.Json;
import io.mq.cli.shell.Units;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "tail", description = "Print a topic's last messages, and new ones as they come.")
public final class TailCommand implements Runnable {

    private final Call call;

    @Mixin
    private MatchOptions match;

    @Option(
            names = {"--last", "-n"},
            paramLabel = "N",
            description = "Begin with so many, up to 1000. Default: 10.")
    private Integer last = 10;

    @Option(
            names = {"--exit", "-e"},
            description = "Do not wait for new ones.")
    private boolean exitsAtEnd;

    @Option(
            names = {"--follow", "-f"},
            hidden = true)
    private boolean follows;

    @Mixin
    private PrintOptions print;

    public TailCommand(Call call) {
        this.call = call;
    }

    @Override
    public void run() {
        Values.require(!(follows && exitsAtEnd), "give --follow or --exit, not both");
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
                        .note("The look back was cut short before %s; 'mq message search' goes through all."
                                .formatted(Units.count(page.number("unsearched"), "older message")));
            }
            next = tail.with("cursor", page.text("cursor")).with("wait", "25s");
        } while (!exitsAtEnd);
    }
}
