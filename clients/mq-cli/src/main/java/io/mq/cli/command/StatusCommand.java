package io.mq.cli.command;

import io.mq.cli.node.Route;
import io.mq.cli.shell.ExitException;
import io.mq.cli.shell.Json;
import java.util.ArrayList;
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
        call.show(
                overview,
                report -> report.lines(List.of(health.text("text")))
                        .table(overview.objects("attention"), "severity", "text")
                        .lines(nextSteps(overview))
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

    private static List<String> nextSteps(Json overview) {
        List<Json> items = overview.objects("attention");
        List<String> lines = new ArrayList<>();
        long omitted = overview.number("attentionTotal") - items.size();
        if (omitted > 0) {
            lines.add("%d more with less impact; 'mq group list --sort lag' shows all groups.".formatted(omitted));
        }
        if (items.stream().anyMatch(item -> item.text("kind").equals("dead_letters"))) {
            lines.add("'mq dead-letters reasons GROUP' shows why messages failed; add --state parked for parked ones.");
        }
        return lines;
    }
}
