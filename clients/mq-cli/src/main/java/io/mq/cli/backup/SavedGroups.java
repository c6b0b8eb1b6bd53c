package io.mq.cli.backup;

import io.mq.cli.node.RestClient;
import io.mq.cli.node.Route;
import io.mq.cli.shell.Json;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Saves and restores the settings, pauses and committed offsets of a topic's consumer groups. */
final class SavedGroups {

    /** These subscriptions end with their connections. Nothing would delete a restored copy. */
    private static final Pattern NON_DURABLE = Pattern.compile("tmp\\.[0-9a-f]{16}|jms\\.shared\\.[^.]*\\..+");

    private final List<Json> groups;
    private final RestoredOffsets offsets;

    SavedGroups(List<Json> groups, RestoredOffsets offsets) {
        this.groups = groups;
        this.offsets = offsets;
        for (Json group : groups) {
            group.objects("partitions")
                    .forEach(place -> offsets.watch(place.number("partition"), place.number("offset")));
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

    static boolean isQueue(Json group) {
        return group.object("settings").text("ackMode").equals("QUEUE");
    }

    private static List<Json> committed(Json group, String topic) {
        return group.objects("partitions").stream()
                .filter(progress -> progress.text("topic").equals(topic) && progress.has("committedOffset"))
                .map(progress -> Json.of("partition", progress.number("partition"))
                        .with("offset", progress.number("committedOffset")))
                .toList();
    }

    private long restoredOffset(Json place) {
        return offsets.of(place.number("partition"), place.number("offset"));
    }

    boolean hasOffsets() {
        return groups.stream().anyMatch(group -> !group.objects("partitions").isEmpty());
    }

    /** Returns whether a restored group starts at the partition's first message. A filtered log group may skip it. */
    boolean needFirstMessage(int partition) {
        return groups.stream()
                .filter(group -> isQueue(group)
                        || group.object("settings").text("filter").isEmpty())
                .flatMap(group -> group.objects("partitions").stream())
                .anyMatch(place -> place.number("partition") == partition && restoredOffset(place) == 0);
    }

    /**
     * Creates missing groups and restores the offsets of all groups. An existing group keeps its settings, because
     * changing them would also affect the group's other topics.
     *
     * @param hasProgress whether the backup has the progress of queue groups, which then start at the first message
     * @param onCreated receives the name of each group that did not exist
     */
    void restore(RestClient rest, String topic, boolean hasProgress, Consumer<String> onCreated) {
        for (Json group : groups) {
            Route route = Route.of("groups", group.text("name"));
            if (rest.find(route).isEmpty()) {
                Declarations.put(rest, route, group.object("settings"), "filter");
                onCreated.accept(group.text("name"));
                if (group.has("pause")) {
                    restorePause(rest, route, group.object("pause"));
                }
            }
        }
        for (Json group : groups) {
            for (Json place : group.objects("partitions")) {
                Json seek = Json.of("topic", topic)
                        .with("partition", place.number("partition"))
                        .with("offset", hasProgress && isQueue(group) ? 0 : restoredOffset(place));
                rest.send("POST", Route.of("groups", group.text("name"), "seek"), seek);
            }
        }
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
