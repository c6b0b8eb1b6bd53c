package io.mq.cli.command;

import io.mq.cli.node.Route;
import io.mq.cli.shell.ExitException;
import io.mq.cli.shell.Json;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
        name = "status",
        aliases = {"overview", "health", "ping"},
        description = "Show overall health and any problems that need attention.",
        footer = "The exit status is 1 if the health state is critical.")
public record StatusCommand(CliInvocation call) implements Runnable {

    @Override
    public void run() {
        Json overview = call.rest().get(Route.of("overview"));
        Json health = overview.object("health");
        long omitted = overview.number("attentionTotal")
                - overview.objects("attention").size();
        call.show(
                overview,
                report -> report.lines(List.of(health.text("text")))
                        .table(overview.objects("attention"), "severity", "text")
                        .lines(
                                omitted > 0
                                        ? List.of(
                                                "%d more with less impact; 'mq group list --sort lag' shows all groups."
                                                        .formatted(omitted))
                                        : List.of())
                        .table(
                                List.of(overview.object("totals")),
                                "topics",
                                "messages",
                                "bytes",
                                "groups",
                                "lag",
                                "dead",
                                "publishedPerSecond",
                                "deliveredPerSecond"));
        if (health.text("state").equals("critical")) {
            throw ExitException.failed("the state is critical");
        }
    }
}
