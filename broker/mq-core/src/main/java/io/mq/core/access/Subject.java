package io.mq.core.access;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.text.Normalizer;
import java.util.Map;

/** The user or role that a rule or quota applies to. */
public record Subject(Kind kind, String name) {

    /** The maximum length of a user or role name. It fits the full distinguished name of most certificates. */
    private static final int CHARS_MAX = 200;

    public enum Kind {
        USER,
        ROLE
    }

    public static Subject user(String name) {
        return new Subject(Kind.USER, name);
    }

    public static Subject role(String name) {
        return new Subject(Kind.ROLE, name);
    }

    /**
     * Validates a user or role name and returns it in Unicode NFC, so that different encodings of the same accented
     * letter give the same name.
     *
     * @param field the name of the request field, for the error message
     * @throws BrokerException {@link Reason#INVALID_NAME} if the name is not valid
     */
    public static String requireValidName(String field, String name) {
        String composed = normalized(name);
        boolean isValid = !composed.isBlank()
                && composed.length() <= CHARS_MAX
                && composed.equals(composed.strip())
                && composed.codePoints().noneMatch(Subject::isForbidden);
        if (!isValid) {
            throw BrokerException.of(
                    Reason.INVALID_NAME,
                    "%s is not a valid name: use 1 to %d characters without ',', '*' and '%%', and no leading or trailing spaces"
                            .formatted(field, CHARS_MAX),
                    Map.of("field", field));
        }
        return composed;
    }

    /** Returns the form in which a name is stored, for looking it up. */
    public static String normalized(String name) {
        return Normalizer.normalize(name, Normalizer.Form.NFC);
    }

    /** Forbids invisible characters, and characters that have a special meaning in rules or role lists. */
    private static boolean isForbidden(int c) {
        return c == ','
                || c == '*'
                || c == '%'
                || Character.getType(c) == Character.CONTROL
                || Character.getType(c) == Character.FORMAT
                || Character.getType(c) == Character.SURROGATE
                || Character.getType(c) == Character.LINE_SEPARATOR
                || Character.getType(c) == Character.PARAGRAPH_SEPARATOR;
    }

    /** Returns the form used in rules, such as {@code user:alice}. */
    @Override
    public String toString() {
        return (kind == Kind.USER ? "user:" : "role:") + name;
    }
}
