package io.mq.cli.command;

import io.mq.cli.command.OptionValues.DueTime;
import io.mq.cli.message.Content;
import io.mq.cli.message.Encoding;
import io.mq.cli.message.Search;
import io.mq.cli.node.Route;
import io.mq.cli.shell.ExitException;
import io.mq.cli.shell.Json;
import io.mq.cli.shell.PlainText;
import io.mq.cli.shell.Progress;
import io.mq.cli.shell.Shell;
import io.mq.cli.shell.Units;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "scheduled", description = "List, search and cancel messages that are not due yet.")
public record ScheduledCommand(CliInvocation call) {

    static final class Selection {

        @Mixin
        private MatchOptions match;

        @Option(
                names = "--due-from",
                paramLabel = "TIME",
                description = "The earliest due time: a timestamp with a time zone, or a delay from now such as 2h.")
        private DueTime dueFrom;

        @Option(
                names = "--due-until",
                paramLabel = "TIME",
                description = "The latest due time, in the same format as --due-from.")
        private DueTime dueUntil;

        @Option(
                names = "--since",
                paramLabel = "TIME",
                description = "The earliest publish time: a timestamp with a time zone, or an age such as 90m.")
        private Instant since;

        @Option(
                names = "--until",
                paramLabel = "TIME",
                description = "The latest publish time, in the same format as --since.")
        private Instant until;

        Route route(Object... resource) {
            return match.route(resource)
                    .with("dueFrom", dueFrom == null ? null : dueFrom.time())
                    .with("dueUntil", dueUntil == null ? null : dueUntil.time())
                    .with("since", since)
                    .with("until", until);
        }

        boolean hasCriteria() {
            return route().text().contains("?");
        }
    }

    /** The sums over the responses of one pass through the schedule. */
    private static final class Totals {
        long scanned;
        long matched;
        long cancelled;
        long unreadable;

        void add(Json page, Progress progress) {
            scanned += page.number("scanned");
            matched += page.number("matched");
            cancelled += page.number("cancelled");
            unreadable += page.number("unreadable");
            progress.show(scanned, scanned, scanned + page.number("remaining"));
        }

        Json toJson() {
            return Json.of("scanned", scanned)
                    .with("matched", matched)
                    .with("cancelled", cancelled)
                    .with("unreadable", unreadable);
        }
    }

    @Command(
            name = "list",
            aliases = {"ls", "search", "find"},
            description = "List or search a topic's scheduled messages, in order of due time.")
    void list(
            @Mixin Selection selection,
            @Option(
                            names = {"--count", "-n"},
                            paramLabel = "N",
                            description = "Maximum number of messages to show. Default: 20, or all with --json.")
                    Long given) {
        long count = given != null ? given : call.isJson() ? Long.MAX_VALUE : 20;
        OptionValues.require(count > 0, "--count must be at least 1");
        Shell shell = call.shell();
        List<Json> rows = new ArrayList<>();
        Totals totals = new Totals();
        boolean hasMore;
        try (Progress progress = new Progress(shell, "searched")) {
            hasMore = Search.run(call.rest(), selection.route("scheduled"), count, page -> {
                page.objects("messages").stream().map(this::row).forEach(call.isJson() ? shell.out()::json : rows::add);
                if (call.isJson() && shell.isOutputTerminal()) {
                    // A progress line would mix with the messages.
                    totals.unreadable += page.number("unreadable");
                } else {
                    totals.add(page, progress);
                }
            });
        }
        if (!call.isJson()) {
            call.list(
                    "messages",
                    rows,
                    selection.hasCriteria() ? "No scheduled message matches." : "No messages are scheduled.",
                    "scheduleId",
                    "dueAt",
                    "partition",
                    "key",
                    "payload");
        }
        shell.out().flush();
        warnOfDamage(totals);
        if (hasMore) {
            shell.printStatus("There may be more: raise --count.");
        }
    }

    private Json row(Json message) {
        Content content = Content.of(message, Encoding.BASE64);
        Json row = Json.of("scheduleId", message.text("scheduleId"))
                .with("partition", message.number("partition"))
                .with("dueAt", message.text("dueAt"))
                .with("timestamp", message.text("timestamp"));
        return call.isJson()
                ? content.addTo(row)
                : row.with(
                                "key",
                                content.key()
                                        .map(key -> PlainText.preview(key, 40))
                                        .orElse(null))
                        .with("payload", content.preview(content.payload(), 100));
    }

    @Command(
            name = "cancel",
            description = "Cancel all scheduled messages that match. To cancel one by its id, use 'mq message cancel'.")
    void cancel(
            @Mixin Selection selection,
            @Option(names = "--all", description = "Cancel every scheduled message of the topic.") boolean isAll,
            @Option(names = "--dry-run", description = "Count the matching messages, and change nothing.")
                    boolean isDryRun) {
        OptionValues.require(
                isAll != selection.hasCriteria(), "give either criteria, such as a text or --key, or --all");
        String topic = selection.match.topic();
        if (isDryRun) {
            Totals found = run(selection, isAll, true);
            call.done(
                    found.toJson(),
                    "Would cancel %s of topic '%s'. Nothing was changed.".formatted(count(found.matched), topic));
            return;
        }
        // Count first only for a prompt, because messages keep falling due during the count.
        long announced = call.asks() ? requireMatches(run(selection, isAll, true)).matched : 0;
        call.confirm(
                "Cancel %s of topic '%s'".formatted(announced > 0 ? count(announced) : "scheduled messages", topic));
        Totals done = requireMatches(run(selection, isAll, false));
        long missed = Math.max(announced, done.matched) - done.cancelled;
        call.done(
                done.toJson(),
                "Cancelled %s of topic '%s'.".formatted(count(done.cancelled), topic)
                        + (missed > 0
                                ? " Another %d fell due or had been cancelled meanwhile.".formatted(missed)
                                : ""));
    }

    /** A dry run narrows the selection to the messages that were published before it began. */
    private Totals run(Selection selection, boolean isAll, boolean isDryRun) {
        Totals totals = new Totals();
        Optional<String> cursor = Optional.empty();
        try (Progress progress = new Progress(call.shell(), "examined")) {
            do {
                Route request = selection
                        .route("scheduled", "cancel")
                        .with("all", isAll ? true : null)
                        .with("dryRun", isDryRun ? true : null)
                        .with("cursor", cursor.orElse(null));
                Json page = call.rest().send("POST", request, null);
                page.find("until").ifPresent(time -> selection.until = Instant.parse(time));
                totals.add(page, progress);
                cursor = page.find("cursor");
            } while (cursor.isPresent());
        } finally {
            if (cursor.isPresent() && totals.cancelled > 0) {
                call.shell()
                        .printStatus("Stopped after cancelling at least %s. Repeat the command for the rest."
                                .formatted(count(totals.cancelled)));
            }
        }
        warnOfDamage(totals);
        return totals;
    }

    private static Totals requireMatches(Totals totals) {
        if (totals.matched == 0) {
            throw ExitException.failed(
                    "no scheduled message matches, so nothing was cancelled; 'mq scheduled list TOPIC' shows the messages, and 'mq message cancel TOPIC ID' cancels one by its id");
        }
        return totals;
    }

    private void warnOfDamage(Totals totals) {
        if (totals.unreadable > 0) {
            call.shell().printStatus("Skipped %s that cannot be read.".formatted(count(totals.unreadable)));
        }
    }

    private static String count(long messages) {
        return Units.count(messages, "scheduled message");
    }
}
