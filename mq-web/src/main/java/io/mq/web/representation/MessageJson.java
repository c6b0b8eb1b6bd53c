package io.mq.web.representation;

import io.mq.batch.Record;
import io.mq.batch.Record.Header;
import io.mq.core.broker.fetch.Fetched;
import io.mq.core.broker.publish.Durability;
import io.mq.core.broker.publish.PublishRequest;
import io.mq.core.broker.publish.Published;
import io.mq.core.message.Due;
import io.mq.core.message.Expiry;
import io.mq.web.request.Field;
import io.mq.web.request.WrongShapeAdvice;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** The JSON representations of published and fetched messages. */
public final class MessageJson {

    /** The estimated memory of a message in a response, excluding its content. */
    public static final int MESSAGE_OVERHEAD_BYTES = 1024;

    private MessageJson() {}

    /**
     * A message to publish.
     *
     * @param encoding applies to key and payload; defaults to base64
     * @param durability the minimum durability that the response must confirm
     */
    @Schema(additionalProperties = Schema.False.class)
    @WrongShapeAdvice("to publish a JSON document as it is, send it with Content-Type: application/octet-stream")
    public record PublishMessage(
            @Schema(ref = "Encoding") Encoding encoding,

            @Schema(description = "Messages with equal keys go to the same partition")
            String key,

            @Schema(description = "May be omitted if there is a key or a header")
            String payload,

            Map<String, String> headers,

            @Schema(description = "By default chosen by key, or round-robin without a key")
            Integer partition,

            @Schema(ref = "Durability") Durability durability,

            @Schema(description = "Publish to the dead-letter topic instead")
            Boolean deadLetter,

            @Schema(
                    implementation = String.class,
                    description = "Append the message to the topic after this duration, up to 366d")
            Duration delay,

            @Schema(
                    implementation = String.class,
                    format = "date-time",
                    description = "An alternative to delay; a time in the past means immediately")
            Instant deliverAt,

            @Schema(
                    implementation = String.class,
                    description = "How long the message remains deliverable after it is appended to the topic")
            Duration ttl) {

        public PublishRequest toRequest(String topic) {
            Record message = recordOf(encoding, key, payload, headers);
            return request(topic, message, partition, durability, deadLetter, due(delay, deliverAt), ttl);
        }
    }

    /** Decodes a message from its JSON members, each of which is null if the client omitted it. */
    static Record recordOf(Encoding encoding, String key, String payload, Map<String, String> headers) {
        if (payload == null && key == null && (headers == null || headers.isEmpty())) {
            throw Field.invalid("payload", "is missing; \"payload\": \"\" makes an empty message");
        }
        Encoding as = encoding == null ? Encoding.BASE64 : encoding;
        return new Record(
                Optional.ofNullable(key).map(text -> as.decode("key", text)),
                as.decode("payload", payload == null ? "" : payload),
                headers == null ? List.of() : headersOf(headers));
    }

    /** Estimates the memory of a decoded message and its JSON, excluding the encoded key and payload. */
    public static long heapBytes(Record record) {
        return (long) MESSAGE_OVERHEAD_BYTES + record.heapBytes();
    }

    public static List<Header> headersOf(Map<String, String> headers) {
        return headers.entrySet().stream()
                .map(header -> new Header(header.getKey(), header.getValue()))
                .toList();
    }

    /**
     * Returns when a message is due. At most one argument may be non-null. If both are null, the message is due now.
     */
    public static Due due(Duration delay, Instant deliverAt) {
        if (delay != null && deliverAt != null) {
            throw Field.invalid("delay", "and deliverAt are mutually exclusive; specify only one");
        }
        if (deliverAt != null) {
            return new Due.At(deliverAt);
        }
        return delay == null ? Due.NOW : new Due.After(delay);
    }

    /**
     * Creates the broker's publish request from the values of a REST request. {@code partition}, {@code durability},
     * {@code deadLetter} and {@code ttl} are null if the client omitted them.
     */
    public static PublishRequest request(
            String topic,
            Record message,
            Integer partition,
            Durability durability,
            Boolean deadLetter,
            Due due,
            Duration ttl) {
        return new PublishRequest(
                topic,
                partition == null ? OptionalInt.empty() : OptionalInt.of(partition),
                ttl == null ? message : Expiry.withTtl(message, ttl),
                Boolean.TRUE.equals(deadLetter),
                Optional.ofNullable(durability),
                due);
    }

    @Schema(requiredProperties = {"topic", "partition", "timestamp", "durability"})
    public record Acknowledged(
            String messageId,
            String topic,
            int partition,
            Long offset,
            @Schema(format = "date-time") String timestamp,
            @Schema(ref = "Durability") String durability,

            @Schema(description = "Replaces messageId and offset for a scheduled message")
            String scheduleId) {

        public static Acknowledged of(Published published) {
            boolean isAppended = published.scheduleId().isEmpty();
            return new Acknowledged(
                    isAppended ? published.messageId() : null,
                    published.topic(),
                    published.partition().partition(),
                    isAppended ? published.offset() : null,
                    published.appendTime().toString(),
                    published.durability().name(),
                    published.scheduleId().orElse(null));
        }
    }

    /**
     * The result of a fetch.
     *
     * @param startOffset the oldest retained offset
     * @param endOffset the offset that the next message will get
     */
    @Schema(requiredProperties = {"topic", "partition", "startOffset", "endOffset", "messages"})
    public record MessageList(
            String topic, int partition, long startOffset, long endOffset, List<FetchedMessage> messages) {

        public static MessageList of(Fetched fetched, MessageBody body) {
            return new MessageList(
                    fetched.topic().name(),
                    fetched.partition().partition(),
                    fetched.start(),
                    fetched.end(),
                    fetched.messages().stream()
                            .map(message -> FetchedMessage.of(fetched, message, body))
                            .toList());
        }
    }

    @Schema(requiredProperties = {"offset", "messageId", "timestamp", "payload", "headers"})
    public record FetchedMessage(
            long offset,
            String messageId,
            @Schema(format = "date-time") String timestamp,
            String key,
            String payload,
            @Schema(ref = "Encoding") String encoding,
            Map<String, String> headers) {

        static FetchedMessage of(Fetched fetched, Fetched.Message message, MessageBody body) {
            Content content = Content.of(message.record(), body);
            return new FetchedMessage(
                    message.offset(),
                    fetched.messageId(message),
                    message.appendTime().toString(),
                    content.key(),
                    content.payload(),
                    content.encoding(),
                    content.headers());
        }
    }

    /** The parts of a message that its producer supplied. */
    @Schema(requiredProperties = {"payload", "headers"})
    public record Content(
            String key,
            String payload,
            @Schema(ref = "Encoding") String encoding,
            Map<String, String> headers) {

        static Content of(Record record, MessageBody body) {
            Map<String, String> headers = new LinkedHashMap<>();
            record.headers().forEach(header -> headers.put(header.name(), header.value()));
            return new Content(
                    record.key().map(body::encode).orElse(null),
                    body.encode(record.payload()),
                    body.encoding().toString(),
                    headers);
        }
    }
}
