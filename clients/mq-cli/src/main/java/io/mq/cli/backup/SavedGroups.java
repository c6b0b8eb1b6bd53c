package io.mq.cli.backup;

import io.mq.cli.message.PartitionAndOffset;
import io.mq.cli.node.RestClient;
import io.mq.cli.node.Route;
import io.mq.cli.shell.Json;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Saves and restores the consumer groups of a topic. Restored messages are renumbered from 0 without gaps, so a group's
 * new offset is the number of saved messages below its old offset.
 */
final class SavedGroups {

    /** These subscriptions end with their connections. Nothing would delete a restored copy. */
    private static final Pattern NON_DURABLE = Pattern.compile("tmp\\.[0-9a-f]{16}|jms\\.shared\\.[^.]*\\..+");

    private final List<Json> groups;
    private final Map<Integer, List<Bookmark>> byPartition = new HashMap<>();

    private static final class Bookmark {
        final String group;
        final long savedOffset;
        final boolean isFilteredLogGroup;
        long restoredOffset;

        Bookmark(Json group, long savedOffset) {
            this.group = group.text("name");
            Json settings = group.object("settings");
            this.isFilteredLogGroup = settings.text("ackMode").equals("LOG")
                    && !settings.text("filter").isEmpty();
            this.savedOffset = savedOffset;
        }
    }

    SavedGroups(List<Json> groups) {
        this.groups = groups;
        for (Json group : groups) {
            for (Json place : group.objects("partitions")) {
                byPartition
                        .computeIfAbsent((int) place.number("partition"), partition -> new ArrayList<>())
                        .add(new Bookmark(group, place.number("offset")));
            }
        }
    }

    /** Fetches the descriptions of the topic's groups that the caller is authorized to see. */
    static List<Json> describe(RestClient rest, String topic) {
        return rest.list(Route.of("groups").with("topic", topic), "summaries").stream()
                .filter(summary -> !NON_DURABLE.matcher(summary.text("name")).matches())
                .flatMap(summary -> rest.find(Route.of("groups", summary.text("name"))).stream())
                .toList();
    }

    /** Reduces group descriptions to the fields that a backup stores: name, settings, pause and committed offsets. */
    static List<Json> asSaved(List<Json> descriptions, String topic) {
        return descriptions.stream()
                .map(group -> Json.of("name", group.text("group"))
                        .with("settings", group.object("settings"))
                        .with("pause", group.has("pause") ? group.object("pause") : null)
                        .with("partitions", committed(group, topic)))
                .toList();
    }

    /** Returns the total number of dead letters that the given groups have in the topic. */
    static long dead(List<Json> descriptions, String topic) {
        return descriptions.stream()
                .flatMap(group -> group.objects("topics").stream())
                .filter(queue -> queue.text("topic").equals(topic))
                .mapToLong(queue -> queue.number("dead"))
                .sum();
    }

    private static List<Json> committed(Json group, String topic) {
        return group.objects("partitions").stream()
                .filter(progress -> progress.text("topic").equals(topic) && progress.has("committedOffset"))
                .map(progress -> Json.of("partition", progress.number("partition"))
                        .with("offset", progress.number("committedOffset")))
                .toList();
    }

    void count(PartitionAndOffset saved) {
        for (Bookmark bookmark : byPartition.getOrDefault(saved.partition(), List.of())) {
            if (saved.offset() < bookmark.savedOffset) {
                bookmark.restoredOffset++;
            }
        }
    }

    boolean hasOffsets() {
        return !byPartition.isEmpty();
    }

    /** Returns whether a restored group starts at the partition's first message. A filtered log group may skip it. */
    boolean needFirstMessage(int partition) {
        return byPartition.getOrDefault(partition, List.of()).stream()
                .anyMatch(bookmark -> bookmark.restoredOffset == 0 && !bookmark.isFilteredLogGroup);
    }

    /**
     * Creates missing groups and restores the offsets of all groups. An existing group keeps its settings, because
     * changing them would also affect the group's other topics.
     *
     * @param onCreated receives the name of each group that did not exist
     */
    void restore(RestClient rest, String topic, Consumer<String> onCreated) {
        for (Json group : groups) {
            Route route = Route.of("groups", group.text("name"));
            if (rest.find(route).isEmpty()) {
                rest.send("PUT", route, group.object("settings"));
                onCreated.accept(group.text("name"));
                if (group.has("pause")) {
                    restorePause(rest, route, group.object("pause"));
                }
            }
        }
        byPartition.forEach((partition, bookmarks) -> {
            for (Bookmark bookmark : bookmarks) {
                rest.send(
                        "POST",
                        Route.of("groups", bookmark.group, "seek"),
                        new PartitionAndOffset(partition, bookmark.restoredOffset)
                                .toJson()
                                .with("topic", topic));
            }
        });
    }

    /** Pauses a group for the time that is left of its saved pause. */
    private static void restorePause(RestClient rest, Route group, Json pause) {
        Optional<Long> secondsLeft = pause.find("until")
                .map(until ->
                        Duration.between(Instant.now(), Instant.parse(until)).toSeconds());
        if (secondsLeft.isEmpty() || secondsLeft.get() > 0) {
            rest.send(
                    "POST",
                    group.below("pause"),
                    Json.of(
                            "duration",
                            secondsLeft.map(seconds -> seconds + "s").orElse(null)));
        }
    }
}
