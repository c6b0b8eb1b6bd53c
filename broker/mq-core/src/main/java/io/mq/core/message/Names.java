package io.mq.core.message;

import io.mq.batch.NameEscapes;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.util.Map;
import java.util.Optional;

/** Validates the names that clients choose for topics, consumer groups and consumers. */
public final class Names {

    /** The maximum name length. Names are used in file names, which are limited to 255 bytes including a suffix. */
    public static final int CHARS_MAX = 249;

    /** Appended to a topic's name to form the name of its dead-letter topic. */
    public static final String DEAD_LETTER_SUFFIX = ".dlq";

    private Names() {}

    /**
     * Returns {@code name} if it is valid.
     *
     * @param field the name of the request field, for the error message
     * @param charsMax the configured maximum length, 1 to {@link #CHARS_MAX}
     * @throws BrokerException {@link Reason#INVALID_NAME} if the name is not valid
     */
    public static String requireValid(String field, String name, int charsMax) {
        if (isValid(name, charsMax)) {
            return name;
        }
        String shown = name.length() <= 60 ? name : name.substring(0, 60) + "…";
        throw BrokerException.of(
                Reason.INVALID_NAME,
                "%s '%s' is not a valid name: use 1 to %d characters of A-Z a-z 0-9 . _ - (and not just '.' or '..')%s"
                        .formatted(field, shown, charsMax, escapeHint(field, name, charsMax)),
                Map.of("field", field));
    }

    /** A JMS queue is a topic and a group, so the hint applies to both, but not to a consumer. */
    private static String escapeHint(String field, String name, int charsMax) {
        if (field.equals("consumer_id") || name.length() > charsMax) {
            return "";
        }
        String escaped = NameEscapes.ofDestination(name);
        return isValid(escaped, charsMax)
                ? "; for the JMS destination or Kafka group of that name, use '%s'".formatted(escaped)
                : "";
    }

    /** Returns the source topic's name for a dead-letter topic, or empty for any other topic. */
    public static Optional<String> originOfDeadLetters(String topic) {
        return topic.endsWith(DEAD_LETTER_SUFFIX)
                ? Optional.of(topic.substring(0, topic.length() - DEAD_LETTER_SUFFIX.length()))
                : Optional.empty();
    }

    /** Returns whether a topic is {@code origin}, its dead-letter topic, the dead-letter topic of that, and so on. */
    public static boolean descendsFrom(String topic, String origin) {
        return topic.equals(origin)
                || originOfDeadLetters(topic)
                        .filter(parent -> descendsFrom(parent, origin))
                        .isPresent();
    }

    private static boolean isValid(String name, int charsMax) {
        if (name.isEmpty() || name.length() > charsMax || name.equals(".") || name.equals("..")) {
            return false;
        }
        return name.chars().allMatch(Names::isAllowed);
    }

    private static boolean isAllowed(int c) {
        return (c >= 'a' && c <= 'z')
                || (c >= 'A' && c <= 'Z')
                || (c >= '0' && c <= '9')
                || c == '.'
                || c == '_'
                || c == '-';
    }
}
