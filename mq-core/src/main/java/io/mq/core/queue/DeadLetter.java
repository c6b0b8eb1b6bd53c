package io.mq.core.queue;

import io.mq.batch.Record;
import io.mq.batch.Record.Header;
import io.mq.core.backlog.Item;
import io.mq.core.message.QueueId;
import io.mq.core.message.Topic;
import java.time.Instant;
import java.util.List;

/**
 * A dead letter is the message as it was, with headers that say where it is from and how it has failed. The message may be a dead
 * letter itself: its own {@code mq.dead.group} then becomes {@code mq.dead.earlier.group}, and gets its name back in a redrive.
 */
final class DeadLetter {
    private static final String PREFIX = "mq.dead.";
    private static final String EARLIER = PREFIX + "earlier.";
    private static final String REASON = PREFIX + "reason";

    private DeadLetter() {}

    static Record of(Record record, Topic topic, QueueId queue, Item item) {
        return renamed(record, PREFIX, EARLIER)
                .with(List.of(
                        header("group", queue.group()),
                        header("topic", topic.name()),
                        header("partition", queue.partition().partition()),
                        header("offset", item.offset()),
                        header("timestamp", Instant.ofEpochMilli(item.appendedAt())),
                        header("attempts", item.attempts()),
                        header("cause", item.notes().cause().orElseThrow()),
                        new Header(REASON, item.notes().reason()),
                        header("at", Instant.ofEpochMilli(item.time()))));
    }

    private static Header header(String name, Object value) {
        return new Header(PREFIX + name, value.toString());
    }

    private static Record renamed(Record record, String prefix, String newPrefix) {
        // Headers that are still encoded stay so.
        if (record.headers().stream().noneMatch(header -> header.name().startsWith(prefix))) {
            return record;
        }
        return new Record(
                record.key(),
                record.payload(),
                record.headers().stream()
                        .map(header -> renamed(header, prefix, newPrefix))
                        .toList());
    }

    private static Header renamed(Header header, String prefix, String newPrefix) {
        return header.name().startsWith(prefix)
                ? new Header(newPrefix + header.name().substring(prefix.length()), header.value())
                : header;
    }

    static Record contentOf(Record letter) {
        Record content = letter.without(
                header -> header.name().startsWith(PREFIX) && !header.name().startsWith(EARLIER));
        return renamed(content, EARLIER, PREFIX);
    }

    static String reasonOf(Record letter) {
        return letter.headers().stream()
                .filter(header -> header.name().equals(REASON))
                .map(Header::value)
                .findAny()
                .orElse("");
    }
}
