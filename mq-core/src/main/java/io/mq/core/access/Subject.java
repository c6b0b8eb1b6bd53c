package io.mq.core.access;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.text.Normalizer;
import java.util.Map;

/** Whom a rule is for: a user, or everybody who has a role. */
public record Subject(Kind kind, String name) {

    /** Enough for the whole subject of most certificates. */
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
     * The name of a user or a role in the form in which it is kept: however a keyboard composes its letters, it is the same.
     *
     * @param field the request's field, for the error's text
     * @throws BrokerException {@link Reason#INVALID_NAME}
     */
    public static String requireValidName(String field, String name) {
        String composed = Normalizer.normalize(name, Normalizer.Form.NFC);
        boolean isValid = !composed.isBlank()
                && composed.length() <= CHARS_MAX
                && composed.equals(composed.strip())
                && composed.codePoints().noneMatch(Subject::isForbidden);
        if (!isValid) {
            throw BrokerException.of(
                    Reason.INVALID_NAME,
                    "%s is not a valid name: use 1 to %d characters without ',', '*' and '%%', and no blanks around them"
                            .formatted(field, CHARS_MAX),
                    Map.of("field", field));
        }
        return composed;
    }

    /** These have a meaning in rules and in lists of roles, or cannot be seen. */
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

    /** As it is written in a rule: {@code user:alice}. */
    @Override
    public String toString() {
        return (kind == Kind.USER ? "user:" : "role:") + name;
    }
}
