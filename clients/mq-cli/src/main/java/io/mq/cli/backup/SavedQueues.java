package io.mq.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mq.batch.Record.Header;
import io.mq.cli.message.CliMessage;
import io.mq.cli.message.Content;
import io.mq.cli.message.Encoding;
import io.mq.cli.message.PartitionAndOffset;
import io.mq.cli.message.Sink;
import io.mq.cli.node.RestClient;
import io.mq.cli.node.Route;
import io.mq.cli.shell.ExitException;
import io.mq.cli.shell.Json;
import io.mq.cli.shell.StopRequest;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Reads the progress of queue groups for a backup: their failed and redriven messages, and the offsets that they have finished. A
 * message in neither list is delivered after the restore, so none is lost if it changes its state during the backup.
 *
 * <p>A failed message may have expired, or retention may have deleted it from the topic. Its content therefore waits in a
 * scratch file, from which {@link #insertBefore} returns it to its place among the saved messages.
 */
final class SavedQueues {

    static final String REDRIVEN = "redriven";

    /** The first listing marks the messages that have failed again. The last finds those redriven meanwhile. */
    private static final List<String> LISTINGS = List.of(REDRIVEN, "delayed", "parked", "dead", REDRIVEN);

    private static final long DAMAGED = -1;

    private final RestClient rest;
    private final String topic;
    private final RandomAccessFile scratch;
    private final Consumer<String> onDamage;

    /** For each partition and offset, the position of the content in the scratch file, or {@link #DAMAGED}. */
    private final Map<Integer, NavigableMap<Long, Long>> contents = new TreeMap<>();

    SavedQueues(RestClient rest, String topic, RandomAccessFile scratch, Consumer<String> onDamage) {
        this.rest = rest;
        this.topic = topic;
        this.scratch = scratch;
        this.onDamage = onDamage;
    }

    /** @param group as {@link SavedGroups#asSaved} returns it */
    void read(Json group, Consumer<Json> file, StopRequest stop) {
        String name = group.text("name");
        Route queue = Route.of("topics", topic, "groups", name);
        Set<PartitionAndOffset> seen = new HashSet<>();
        for (String state : LISTINGS) {
            rest.forEach(queue.below("messages").with("state", state), "messages", Long.MAX_VALUE, listed -> {
                stop.check();
                if (seen.add(CliMessage.of(topic, listed).place())) {
                    readFailed(name, listed, state.equals(REDRIVEN), file);
                }
            });
        }
        for (Json place : group.objects("partitions")) {
            long partition = place.number("partition");
            Route progress = queue.below("progress").with("partition", partition);
            for (Optional<String> from = Optional.of("0"); from.isPresent(); ) {
                stop.check();
                Json page = rest.get(progress.with("offset", from.get()));
                file.accept(Entry.FINISHED
                        .line()
                        .with("group", name)
                        .with("partition", partition)
                        .with("finished", page.objects("finished")));
                from = page.find("nextOffset");
            }
        }
    }

    private void readFailed(String group, Json listed, boolean isRedriven, Consumer<Json> file) {
        Json why = listed.object("explanation");
        CliMessage message = CliMessage.of(topic, listed);
        boolean isDamaged = message.content().headers().containsKey("mq.damaged")
                && message.content().payload().length == 0;
        if (why.text("reason").equals("damaged on disk")) {
            // The broker has parked it. Reading the log reports the damage, unless it has been repaired.
            return;
        }
        Content original =
                listed.has("original") ? Content.of(listed.object("original"), Encoding.BASE64) : message.content();
        NavigableMap<Long, Long> offsets = contents.computeIfAbsent(message.partition(), first -> new TreeMap<>());
        if (offsets.getOrDefault(message.offset(), DAMAGED) == DAMAGED) {
            offsets.put(message.offset(), isDamaged ? DAMAGED : store(original, message.timestamp()));
        }
        Json failure = Json.of("offset", message.offset())
                .with("state", why.text("state"))
                .with("time", why.find("since").or(() -> why.find("until")).orElse(null))
                .with("attempts", why.number("attempts"))
                .with("cause", why.find("cause").orElse(null))
                .with("reason", why.find("reason").orElse(null));
        file.accept(Entry.FAILED
                .line()
                .with("group", group)
                .with("partition", message.partition())
                .with("message", failure)
                .with(REDRIVEN, isRedriven ? true : null)
                .with("edit", listed.has("original") && !isDamaged ? edit(original, listed) : null));
    }

    /** Returns the request that repeats an edit. */
    private static Json edit(Content original, Json edited) {
        Map<String, String> before = original.headers();
        Map<String, String> after = Content.headersOf(edited);
        List<String> removed = original.headerList().stream()
                .map(Header::name)
                .distinct()
                .filter(name -> Content.of(edited, Encoding.BASE64).headerList().stream()
                        .noneMatch(header -> header.name().equals(name)))
                .toList();
        after.entrySet().removeAll(before.entrySet());
        return Json.of("payload", edited.text("tombstone").equals("true") ? null : edited.text("payload"))
                .with("headers", after)
                .with("removeHeaders", removed);
    }

    private long store(Content content, Instant timestamp) {
        byte[] bytes = content.addAsBase64To(Json.of("timestamp", timestamp))
                .toString()
                .getBytes(UTF_8);
        try {
            long position = scratch.length();
            scratch.seek(position);
            scratch.writeInt(bytes.length);
            scratch.write(bytes);
            return position;
        } catch (IOException e) {
            throw ExitException.failed("a scratch file beside the backup cannot be written", e);
        }
    }

    private Json load(long position) {
        try {
            scratch.seek(position);
            byte[] bytes = new byte[scratch.readInt()];
            scratch.readFully(bytes);
            return Json.parse(new String(bytes, UTF_8)).orElseThrow();
        } catch (IOException e) {
            throw ExitException.failed("a scratch file beside the backup cannot be read", e);
        }
    }

    /** Saves the failed messages that the log lacks before an offset. Call it for each message of the log. */
    void insertBefore(int partition, long offset, Sink file) {
        NavigableMap<Long, Long> offsets = contents.get(partition);
        if (offsets == null) {
            return;
        }
        offsets.headMap(offset).forEach((missing, position) -> {
            if (position == DAMAGED) {
                onDamage.accept("the failed message %d:%d is damaged on disk".formatted(partition, missing));
            } else {
                file.accept(CliMessage.of(
                        topic, load(position).with("partition", partition).with("offset", missing)));
            }
        });
        offsets.headMap(offset, true).clear();
    }

    void insertRest(Sink file) {
        contents.keySet().forEach(partition -> insertBefore(partition, Long.MAX_VALUE, file));
    }
}
