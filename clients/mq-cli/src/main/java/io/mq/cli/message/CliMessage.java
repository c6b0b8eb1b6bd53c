package io.mq.cli.message;

import io.mq.cli.shell.Json;
import io.mq.cli.shell.PlainText;
import io.mq.client.ConsumedMessage;
import io.mq.client.LeasedMessage;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A message received over REST, from a consumer or from a queue worker.
 *
 * @param attempt the delivery attempt in a queue group, starting at 1; otherwise empty
 */
public record CliMessage(
        String topic, int partition, long offset, Instant timestamp, Content content, Optional<Integer> attempt) {

    /** Parses a message from a REST response, in which key and payload are base64. */
    public static CliMessage of(String topic, Json message) {
        return new CliMessage(
                topic,
                (int) message.number("partition"),
                message.number("offset"),
                Instant.parse(message.text("timestamp")),
                Content.of(message, Encoding.BASE64),
                Optional.empty());
    }

    static CliMessage of(ConsumedMessage message) {
        Content content = new Content(
                message.key().map(Content::bytes),
                message.payloadBytes(),
                message.headers(),
                millis(message.createTime()),
                message.isTombstone());
        return new CliMessage(
                message.topic(), message.partition(), message.offset(), message.timestamp(), content, Optional.empty());
    }

    static CliMessage of(LeasedMessage message) {
        Content content = new Content(
                message.key().map(Content::bytes),
                message.payloadBytes(),
                message.headerList(),
                millis(message.createTime()),
                message.isTombstone());
        return new CliMessage(
                message.topic(),
                message.partition(),
                message.offset(),
                message.timestamp(),
                content,
                Optional.of(message.attempt()));
    }

    private static OptionalLong millis(Optional<Instant> time) {
        return time.isPresent() ? OptionalLong.of(time.get().toEpochMilli()) : OptionalLong.empty();
    }

    public PartitionAndOffset place() {
        return new PartitionAndOffset(partition, offset);
    }

    /** Returns the whole message as JSON, in a form that {@code mq publish --json} accepts. */
    public Json toJson() {
        return content.addTo(origin());
    }

    public Json toBase64Json() {
        return content.addAsBase64To(origin());
    }

    /** Returns the message as a table row, with key and payload truncated. */
    public Json toRow() {
        return toRow(content.payload());
    }

    Json toRow(byte[] payload) {
        return origin().with(
                        "key",
                        content.key().map(key -> PlainText.preview(key, 40)).orElse(null))
                .with("payload", content.preview(payload, 100));
    }

    private Json origin() {
        return Json.of("topic", topic)
                .with("partition", partition)
                .with("offset", offset)
                .with("timestamp", timestamp)
                .with("attempt", attempt.orElse(null));
    }
}
