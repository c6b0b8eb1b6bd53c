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
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** The JSON representations of published and fetched messages. */
public final class MessageJson {

    /** The estimated memory of a message in a response, excluding its content. */
    public static final int MESSAGE_OVERHEAD_BYTES = 1024;

    private MessageJson() {}

    /**
     * A message to publish.
     *
     * @param encoding applies to key and payload; defaults to base64
     * @param key messages with equal keys go to the same partition
     * @param payload defaults to empty if there is a key or a header; otherwise required
     * @param partition by default chosen by key, or round-robin without a key
     * @param durability the minimum durability that the response must confirm
     * @param deadLetter publish to the topic's dead-letter topic instead
     * @param delay the time until the message is appended to the topic; an alternative to {@code deliverAt}
     * @param ttl how long the message remains deliverable after it is appended
     */
    public record PublishMessage(
            Encoding encoding,
            String key,
            String payload,
            Map<String, String> headers,
            Integer partition,
            Durability durability,
            Boolean deadLetter,
            Duration delay,
            Instant deliverAt,
            Duration ttl) {

        public PublishRequest toRequest(String topic) {
            if (payload == null && key == null && (headers == null || headers.isEmpty())) {
                throw Field.invalid("payload", "is missing; \"payload\": \"\" makes an empty message");
            }
            Encoding as = encoding == null ? Encoding.BASE64 : encoding;
            Record message = new Record(
                    Optional.ofNullable(key).map(text -> as.decode("key", text)),
                    as.decode("payload", payload == null ? "" : payload),
                    headers == null ? List.of() : headersOf(headers));
            return request(topic, message, partition, durability, deadLetter, due(delay, deliverAt), ttl);
        }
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

    /** Either argument may be null. */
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
     * {@code partition}, {@code durability}, {@code deadLetter} and {@code ttl} are null if the client omitted them.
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

    /** @param scheduleId replaces the message id and offset for a scheduled message */
    public record Acknowledged(
            String messageId,
            String topic,
            int partition,
            Long offset,
            String timestamp,
            String durability,
            String scheduleId) {

        public static Acknowledged of(Published published) {
            boolean hasJoined = published.scheduleId().isEmpty();
            return new Acknowledged(
                    hasJoined ? published.messageId() : null,
                    published.topic(),
                    published.partition().partition(),
                    hasJoined ? published.offset() : null,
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

    public record FetchedMessage(
            long offset, String messageId, String timestamp, String key, String payload, Map<String, String> headers) {

        static FetchedMessage of(Fetched fetched, Fetched.Message message, MessageBody body) {
            Content content = Content.of(message.record(), body);
            return new FetchedMessage(
                    message.offset(),
                    fetched.messageId(message),
                    message.appendTime().toString(),
                    content.key(),
                    content.payload(),
                    content.headers());
        }
    }

    /** The parts of a message that its producer supplied. */
    public record Content(String key, String payload, Map<String, String> headers) {

        static Content of(Record record, MessageBody body) {
            Map<String, String> headers = new LinkedHashMap<>();
            record.headers().forEach(header -> headers.put(header.name(), header.value()));
            return new Content(record.key().map(body::encode).orElse(null), body.encode(record.payload()), headers);
        }
    }
}
