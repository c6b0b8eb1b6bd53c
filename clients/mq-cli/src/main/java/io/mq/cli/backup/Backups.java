package io.mq.cli.backup;

import io.mq.cli.message.InputMessage;
import io.mq.cli.message.InputPlace;
import io.mq.cli.message.Publisher;
import io.mq.cli.node.RestClient;
import io.mq.cli.node.Route;
import io.mq.cli.shell.ExitException;
import io.mq.cli.shell.Json;
import io.mq.cli.shell.Progress;
import io.mq.cli.shell.Shell;
import io.mq.cli.shell.Units;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Saves and restores a topic on a running node, using only the node's public API. */
public final class Backups {

    private final RestClient rest;
    private final Shell shell;

    public Backups(RestClient rest, Shell shell) {
        this.rest = rest;
        this.shell = shell;
    }

    /** Saves a topic to the file and returns the number of messages saved. */
    public long save(String name, BackupFile file, boolean skipsDamaged) {
        // Read the groups before the messages. Otherwise a group could commit an offset beyond the last saved message
        // in the meantime.
        List<Json> groups = SavedGroups.describe(rest, name);
        Json topic = rest.get(Route.of("topics", name));
        // A node of an earlier release responds with 404.
        boolean hasSchedules = rest.find(
                        Route.of("schedules").with("topic", name).with("pageSize", 1))
                .filter(page -> !page.objects("schedules").isEmpty())
                .isPresent();
        Json head = Json.of("topic", name)
                .with("partitions", topic.objects("partitions").size())
                .with("savedAt", Instant.now().truncatedTo(ChronoUnit.SECONDS))
                .with("config", topic.object("config"))
                .with("groups", SavedGroups.asSaved(groups, name));
        SavedMessages messages;
        try (Progress progress = new Progress(shell, "saved")) {
            messages = new SavedMessages(rest, topic, progress, damage -> {
                if (!skipsDamaged) {
                    throw ExitException.failed(damage + "; --skip-damaged saves all other messages");
                }
                shell.printStatus("Not saved: " + damage);
            });
            file.write(head, lines -> messages.readInto(lines, shell.stop()));
        }
        String gone = BackupFile.isCompacted(head) ? "superseded by later values, or deleted" : "expired or deleted";
        reportNotSaved(skipsDamaged ? gone + ", or damaged" : gone, messages.missing(), "message");
        reportNotSaved("not due yet", topic.number("scheduled"), "message");
        reportNotSaved("stored in topic '%s.dlq'".formatted(name), SavedGroups.dead(groups, name), "dead letter");
        if (hasSchedules) {
            shell.printStatus("Not saved: repeating schedules; 'mq schedule list %s' shows them".formatted(name));
        }
        return messages.saved();
    }

    private void reportNotSaved(String why, long count, String noun) {
        if (count > 0) {
            shell.printStatus("Not saved (%s): %s".formatted(why, Units.count(count, noun)));
        }
    }

    /**
     * Restores a backup into a new topic. If the restore fails, the new topic and the new groups are deleted.
     *
     * @param head the header returned by {@link BackupFile#check}
     */
    public void restore(BackupFile file, Json head, String name, boolean withGroups) {
        Route topic = Route.of("topics", name);
        shell.stop().watch();
        if (rest.find(topic).isPresent()
                || !rest.create(
                        Route.of("topics"), Json.of("name", name).with("partitions", head.number("partitions")))) {
            throw ExitException.failed(
                    "topic '%s' already exists; specify another name after the file, or delete the topic first"
                            .formatted(name));
        }
        SavedGroups groups = new SavedGroups(withGroups ? head.objects("groups") : List.of());
        long total = head.number("messages");
        List<String> newGroups = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        try (Progress progress = new Progress(shell, "restored")) {
            Json config = head.object("config");
            config.find("localRetention").ifPresent(time -> enableTiering(topic, time));
            RestoredSettings settings =
                    new RestoredSettings(config, rest.get(topic).object("effectiveConfig"), notes::add);
            if (!settings.whileRestoring().names().isEmpty()) {
                rest.send("PATCH", topic, Json.of("config", settings.whileRestoring()));
            }
            long startNanos = System.nanoTime();
            Publisher.publish(
                    rest,
                    name,
                    shell.stop(),
                    publisher -> file.read((message, line) -> {
                        publisher.send(
                                new InputMessage(message.content(), Optional.of(message.partition())),
                                InputPlace.ofLine(line));
                        groups.count(message.place());
                        progress.show(line - 1, line - 1, total);
                    }));
            groups.restore(rest, name, newGroups::add);
            // Apply the topic settings only after the messages are restored. The settings include a message size limit,
            // which older messages may exceed.
            Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
            rest.send("PATCH", topic, Json.of("config", settings.afterRestoring(rest.get(topic), elapsed, groups)));
        } catch (ExitException e) {
            String outcome = undo(topic, name);
            newGroups.forEach(this::deleteGroup);
            throw e.withOutcome(outcome);
        }
        notes.forEach(shell::printStatus);
    }

    /**
     * Enables tiered storage before the messages arrive, because they may not fit on the nodes. A failure is only
     * reported, so that the backup can also be restored where there is no object store.
     */
    private void enableTiering(Route topic, String localRetention) {
        try {
            rest.send("PATCH", topic, Json.of("config", Json.of("localRetention", localRetention)));
        } catch (ExitException e) {
            shell.printStatus("Restoring without tiered storage: " + e.getMessage());
        }
    }

    private void deleteGroup(String name) {
        try {
            rest.send("DELETE", Route.of("groups", name), null);
        } catch (ExitException e) {
            shell.printStatus("The restored group '%s' could not be deleted: %s".formatted(name, e.getMessage()));
        }
    }

    private String undo(Route topic, String name) {
        try {
            rest.send("DELETE", topic, null);
            return "the partially restored topic '%s' was deleted".formatted(name);
        } catch (ExitException e) {
            return "the partially restored topic '%s' could not be deleted: %s".formatted(name, e.getMessage());
        }
    }
}
