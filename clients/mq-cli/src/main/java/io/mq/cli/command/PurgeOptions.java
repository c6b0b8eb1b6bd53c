package io.mq.cli.command;

import io.mq.cli.node.Route;
import io.mq.cli.shell.Json;
import io.mq.cli.shell.Units;
import picocli.CommandLine.Option;

/** Runs a purge or a trim. */
final class PurgeOptions {

    @Option(names = "--dry-run", description = "Show what would be removed, and which groups would lose messages.")
    private boolean isDryRun;

    @Option(
            names = "--plan",
            paramLabel = "PLAN",
            description = "Keep the messages that were published after the dry run that printed this plan.")
    private String plan;

    /** @param subject what loses the messages, such as {@code topic 'orders'} */
    void run(CliInvocation call, Route route, Json request, String subject) {
        PlannedChange purge = new PlannedChange(call, "POST", route, request.with("plan", plan));
        Json preview = purge.dryRun();
        if (preview.number("messages") == 0 && preview.objects("effects").isEmpty()) {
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
                purge.showDryRun(preview);
                call.shell()
                        .printStatus(
                                "To remove only these messages, replace --dry-run with --plan=" + preview.text("plan"));
            });
        } else {
            Json result = purge.confirm(preview, "Remove messages from " + subject);
            call.done(
                    result,
                    "Removed %s from %s.%s"
                            .formatted(Units.count(result.number("messages"), "message"), subject, scheduled(result)));
        }
    }

    private static String scheduled(Json result) {
        long count = result.number("scheduled");
        return count == 0 ? "" : " %s will still be delivered.".formatted(Units.count(count, "scheduled message"));
    }
}
