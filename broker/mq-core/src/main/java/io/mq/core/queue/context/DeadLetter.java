package io.mq.core.queue.context;

import io.mq.batch.Record;
import io.mq.batch.Record.Header;
import io.mq.core.backlog.Item;
import io.mq.core.message.QueueId;
import io.mq.core.message.topic.Topic;
import java.time.Instant;
import java.util.List;

/**
 * Converts between messages and dead letters. A dead letter is the original message plus {@code mq.dead.*} headers that
 * describe its origin and its failure.
 *
 * <p>A message that was consumed from a dead-letter topic already has such headers. If that message fails too, its
 * existing headers are renamed, for example from {@code mq.dead.group} to {@code mq.dead.earlier.group}. A redrive
 * restores the names.
 */
public final class DeadLetter {
    private static final String PREFIX = Record.DEAD_LETTER_PREFIX;
    private static final String EARLIER = PREFIX + "earlier.";
    private static final String REASON = PREFIX + "reason";

    private DeadLetter() {}

    public static Record of(Record record, Topic topic, QueueId queue, Item item, String reason) {
        return renamed(record, PREFIX, EARLIER)
                .with(List.of(
                        header("group", queue.group()),
                        header("topic", topic.name()),
                        header("partition", queue.partition().partition()),
                        header("offset", item.offset()),
                        header("timestamp", Instant.ofEpochMilli(item.appendedAt())),
                        header("attempts", item.attempts()),
                        header("cause", item.attributes().cause().orElseThrow()),
                        new Header(REASON, reason),
                        header("at", Instant.ofEpochMilli(item.time()))));
    }

    private static Header header(String name, Object value) {
        return new Header(PREFIX + name, value.toString());
    }

    private static Record renamed(Record record, String prefix, String newPrefix) {
        // If no header needs renaming, reuse the record. Rebuilding it would replace its compactly encoded headers with
        // one object per header.
        if (record.headers().stream().noneMatch(header -> header.name().startsWith(prefix))) {
            return record;
        }
        return record.withHeaders(record.headers().stream()
                .map(header -> renamed(header, prefix, newPrefix))
                .toList());
    }

    private static Header renamed(Header header, String prefix, String newPrefix) {
        return header.name().startsWith(prefix)
                ? header.withName(newPrefix + header.name().substring(prefix.length()))
                : header;
    }

    static Record contentOf(Record deadLetter) {
        Record content = deadLetter.without(
                header -> header.name().startsWith(PREFIX) && !header.name().startsWith(EARLIER));
        return renamed(content, EARLIER, PREFIX);
    }

    static String reasonOf(Record deadLetter) {
        return deadLetter.headers().stream()
                .filter(header -> header.name().equals(REASON))
                .map(Header::value)
                .findAny()
                .orElse("");
    }
}
