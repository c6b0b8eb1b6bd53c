package io.mq.cli.command;

import io.mq.cli.node.Route;
import io.mq.cli.shell.Json;
import io.mq.cli.shell.Units;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** Runs a purge or a trim: a dry run, a confirmation, and then the removal of only what the dry run covered. */
final class PurgeOptions {

    /** The number of groups that a one-line summary names. */
    private static final int NAMED_GROUPS_MAX = 3;

    @Option(names = "--dry-run", description = "Show what would be removed, and which groups would lose messages.")
    private boolean isDryRun;

    @Option(
            names = "--plan",
            paramLabel = "PLAN",
            description = "Keep the messages that were published after the dry run that printed this plan.")
    private String plan;

    /** @param subject what loses the messages, such as {@code topic 'orders'} */
    void run(CliInvocation call, Route route, Json request, String subject) {
        Json preview =
                call.rest().send("POST", route, request.with("dryRun", true).with("plan", plan));
        if (preview.number("messages") == 0 && losingGroups(preview) == 0) {
            call.done(preview, "Nothing to remove from %s.%s".formatted(subject, scheduled(preview)));
        } else if (isDryRun) {
            call.show(preview, report -> {
                report.table(
                                preview.objects("partitions"),
                                "topic",
                                "partition",
                                "beforeOffset",
                                "messages",
                                "remaining")
                        .table(preview.objects("groups"), "group", "unread", "leased", "delayed", "parked", "dead");
                call.shell().out().flush();
                call.shell().printStatus("Would remove %s.%s".formatted(summary(preview, subject), scheduled(preview)));
                call.shell()
                        .printStatus(
                                "To remove only these messages, replace --dry-run with --plan=" + preview.text("plan"));
            });
        } else {
            call.confirm("Remove " + summary(preview, subject));
            Json result = call.rest()
                    .send("POST", route, request.with("dryRun", false).with("plan", preview.text("plan")));
            call.done(result, "Removed %s.%s".formatted(summary(result, subject), scheduled(result)));
        }
    }

    private static long losingGroups(Json result) {
        return result.objects("groups").size() + result.number("hiddenGroups");
    }

    private static String summary(Json result, String subject) {
        List<String> details = new ArrayList<>();
        result.objects("groups").stream().limit(NAMED_GROUPS_MAX).forEach(group -> details.add(loss(group)));
        if (losingGroups(result) > details.size()) {
            details.add("losses in " + Units.count(losingGroups(result) - details.size(), "other group"));
        }
        if (result.number("bytes") > 0) {
            details.add("frees " + Units.size(result.number("bytes")));
        }
        return "%s from %s%s"
                .formatted(
                        Units.count(result.number("messages"), "message"),
                        subject,
                        details.isEmpty() ? "" : " (" + String.join("; ", details) + ")");
    }

    private static String loss(Json group) {
        return Stream.of("unread", "dead")
                .filter(kind -> group.number(kind) > 0)
                .map(kind -> group.number(kind) + " " + kind)
                .collect(Collectors.joining(" and ", "'" + group.text("group") + "' loses ", ""));
    }

    private static String scheduled(Json result) {
        long count = result.number("scheduled");
        return count == 0 ? "" : " %s will still be delivered.".formatted(Units.count(count, "scheduled message"));
    }
}
