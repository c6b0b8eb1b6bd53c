package io.mq.jms.internal.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mq.batch.Record;
import io.mq.batch.Record.Header;
import io.mq.client.LeasedMessage;
import io.mq.client.Message;
import io.mq.client.MessageContent;
import io.mq.client.Transaction;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Turns the property {@code _AMQ_DUPL_ID} into a deduplication id.
 *
 * <p>The property stays on a received message, so a topic that the message has passed through would drop it as a repeat
 * when it comes back. A received message therefore lists those topics in a second property, which frameworks copy along
 * with the id. A send to one of them uses an id that is specific to the received message, so it is stored once.
 */
public final class DuplicateIds {
    private static final String ID = "_AMQ_DUPL_ID";

    /** The id's hash code, mq's id of the received message, and the topics, separated by spaces. */
    static final String TRAIL = "JMS_mq_duplicateIdTrail";

    /** Keeps the header small. A longer list of topics becomes {@link #ALL_TOPICS}. */
    private static final int TOPICS_CHARS_MAX = 1000;

    private static final String ALL_TOPICS = "*";

    /** The broker's limit for an id. */
    private static final int ID_CHARS_MAX = 256;

    private record Trail(String text, String messageId, List<String> topics) {

        /** Returns empty if the application has changed the id since it received the message. */
        static Optional<Trail> parse(String text, String id) {
            List<String> words = text == null ? List.of() : List.of(text.split(" ", -1));
            return words.size() > 2 && words.get(0).equals(hashCodeOf(id))
                    ? Optional.of(new Trail(text, words.get(1), words.subList(2, words.size())))
                    : Optional.empty();
        }

        boolean includes(String topic) {
            return topics.contains(topic) || topics.contains(ALL_TOPICS);
        }
    }

    private DuplicateIds() {}

    /** Returns the trail of a message that was received from the topic, or empty if it has no id. */
    static Optional<String> trailOf(MessageContent content, String topic) {
        Map<String, String> headers = content.headers();
        String id = headers.get(ID);
        if (id == null || id.isEmpty()) {
            return Optional.empty();
        }
        Set<String> topics = new LinkedHashSet<>();
        Trail.parse(headers.get(TRAIL), id).ifPresent(earlier -> topics.addAll(earlier.topics));
        topics.add(headers.getOrDefault("mq.dead.topic", topic));
        topics.add(topic);
        String list = String.join(" ", topics);
        return Optional.of(String.join(
                " ", hashCodeOf(id), content.messageId(), list.length() > TOPICS_CHARS_MAX ? ALL_TOPICS : list));
    }

    /** Notes a message's trail in the transaction that consumes it, for a new message that gets only its id. */
    public static void noteIn(Transaction transaction, LeasedMessage consumed) {
        trailOf(consumed, consumed.topic())
                .ifPresent(trail ->
                        transaction.attributes().put(TRAIL + consumed.headers().get(ID), trail));
    }

    /**
     * Returns the message to publish to the topic.
     *
     * @param record the encoded form of {@code sent}
     */
    public static Message apply(
            jakarta.jms.Message sent, Record record, String topic, Optional<Transaction> transaction) {
        String id = record.lastHeaderValue(ID);
        if (id == null || id.isEmpty()) {
            return Message.of(record);
        }
        Optional<Trail> trail = Trail.parse(record.lastHeaderValue(TRAIL), id)
                .or(() -> Trail.parse(sent instanceof MqMessage own ? own.receivedTrail : null, id))
                .or(() -> transaction.flatMap(
                        open -> Trail.parse(open.attributes().get(TRAIL + id), id)));
        String text = trail.filter(passed -> passed.includes(topic))
                .map(passed -> "resent:" + passed.messageId + ":" + id)
                .orElse(id);
        return Message.of(trail.map(passed -> record.with(List.of(new Header(TRAIL, passed.text))))
                        .orElse(record))
                .withDeduplicationId(text.codePointCount(0, text.length()) > ID_CHARS_MAX ? sha256(text) : text);
    }

    private static String hashCodeOf(String id) {
        return Integer.toHexString(id.hashCode());
    }

    private static String sha256(String text) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
