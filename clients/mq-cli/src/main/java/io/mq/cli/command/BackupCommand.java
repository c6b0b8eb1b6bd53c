package io.mq.cli.command;

import io.mq.cli.backup.BackupFile;
import io.mq.cli.backup.Backups;
import io.mq.cli.shell.ExitException;
import io.mq.cli.shell.Json;
import io.mq.cli.shell.Units;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "backup",
        description = "Export one topic to a file, or import it.",
        footer = "The file is not encrypted. Restored messages have new offsets and timestamps. To back up a whole"
                + " node or cluster, with its offsets and users, use 'mq snapshot'.")
public record BackupCommand(CliInvocation call) {

    @Command(
            name = "save",
            aliases = "create",
            description = "Save a topic's settings, messages, schedules, groups and dead letters to a file.")
    void save(
            @Parameters(paramLabel = "TOPIC") String topic,
            @Parameters(paramLabel = "FILE") Path path,
            @Option(names = "--skip-damaged", description = "Skip and report damaged messages instead of failing.")
                    boolean skipsDamaged) {
        if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            // Overwrite only regular files. The backup is written to a temporary file and renamed to this path, and the
            // rename would replace even a device or a symbolic link.
            OptionValues.require(
                    Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS),
                    path + " is not a regular file; specify another path");
            if (!call.skipsConfirmation()) {
                throw ExitException.failed(path + " already exists; use --force to overwrite it");
            }
        }
        report("Saved", topic, backups().save(topic, file(path), skipsDamaged), true);
    }

    @Command(
            name = "check",
            aliases = {"verify", "info"},
            description = "Verify a backup file and summarize its contents. Does not connect to a node.")
    void check(@Parameters(paramLabel = "FILE") Path path) {
        Json head = file(path).check();
        head.with(
                "groups",
                head.objects("groups").stream().map(group -> group.text("name")).toList());
        call.show(
                head,
                report -> report.fields(
                                head,
                                "topic",
                                "savedAt",
                                "partitions",
                                "messages",
                                "scheduled",
                                "schedules",
                                "dead",
                                "parked",
                                "delayed",
                                "groups")
                        .fields(head.object("config")));
    }

    @Command(name = "restore", description = "Restore a backup into a new topic.")
    void restore(
            @Parameters(paramLabel = "FILE") Path path,
            @Parameters(
                            paramLabel = "NAME",
                            arity = "0..1",
                            description = "The name of the new topic. Default: the original name.")
                    String name,
            @Option(
                            names = "--groups",
                            description = "Also restore the consumer groups, with their progress and dead letters.")
                    boolean withGroups) {
        Json head = file(path).check();
        String topic = name == null ? head.text("topic") : name;
        backups().restore(file(path), head, topic, withGroups);
        report("Restored", topic, head, withGroups);
        if (!withGroups && !head.objects("groups").isEmpty()) {
            call.shell()
                    .printStatus("Not restored without --groups: %s%s."
                            .formatted(
                                    Units.count(head.objects("groups").size(), "group"),
                                    head.number("dead") == 0
                                            ? ""
                                            : " with " + Units.count(head.number("dead"), "dead letter")));
        }
    }

    private void report(String action, String topic, Json head, boolean withGroups) {
        Json result = Json.of("topic", topic);
        List<String> parts = new ArrayList<>();
        BiConsumer<String, String> add = (member, noun) -> {
            if (member.equals("messages") || head.number(member) > 0) {
                result.with(member, head.number(member));
                parts.add(Units.count(head.number(member), noun));
            }
        };
        add.accept("messages", "message");
        add.accept("scheduled", "scheduled message");
        add.accept("schedules", "repeating schedule");
        if (withGroups) {
            add.accept("dead", "dead letter");
            add.accept("parked", "parked message");
        }
        call.done(result, "%s topic '%s' with %s.".formatted(action, topic, String.join(", ", parts)));
    }

    private Backups backups() {
        return new Backups(call.rest(), call.shell());
    }

    private BackupFile file(Path path) {
        return new BackupFile(path, call.shell().stop());
    }
}
