package io.mq.jms.internal.client;

import java.util.Arrays;
import java.util.function.Predicate;

/** The options of a connection factory, with their defaults and valid values. */
@SuppressWarnings("ImmutableEnumChecker") // The predicates have no state.
public enum Option {
    USER("user"),
    PASSWORD("password"),
    TOKEN("token"),
    TOKEN_FILE("tokenFile"),
    TLS("tls", false),
    CA_FILE("caFile"),
    CERTIFICATE_FILE("certificateFile"),
    KEY_FILE("keyFile"),
    ALLOW_PLAIN_TEXT_SIGN_IN("allowPlainTextSignIn", false),
    CLIENT_ID("clientId"),
    PREFETCH("prefetch", 100, 0, 100_000),
    BLOCK_ON_ACKNOWLEDGE("blockOnAcknowledge", true),
    REDELIVERY_DELAY_MILLIS("redeliveryDelayMillis", 0, 0, Integer.MAX_VALUE),
    TRANSACTION_BYTES_MAX("transactionBytesMax", 8 << 20, 1 << 10, 128 << 20),
    AUTO_CREATE("autoCreate", true),
    MAX_ATTEMPTS(
            "maxAttempts",
            "10",
            "a number from 1 to 10000, or -1 for no limit",
            value -> value.matches("-1|0*([1-9]\\d{0,3}|10000)")),
    ALLOWED_CLASSES("allowedClasses"),
    LAZY_CONNECT("lazyConnect", false),
    REQUEST_TIMEOUT_MILLIS("requestTimeoutMillis", 10_000, 1, Integer.MAX_VALUE),
    IDLE_TIMEOUT_MILLIS("idleTimeoutMillis", 10_000, 0, Integer.MAX_VALUE);

    private final String key;
    private final String defaultValue;
    private final String expected;
    private final Predicate<String> isValid;

    Option(String key) {
        this(key, null, "text", value -> true);
    }

    Option(String key, boolean defaultValue) {
        this(key, String.valueOf(defaultValue), "true or false", value -> value.matches("(?i)true|false"));
    }

    Option(String key, int defaultValue, int min, int max) {
        this(
                key,
                String.valueOf(defaultValue),
                "a number from " + min + " to " + max,
                value -> value.matches("\\d{1,10}") && Long.parseLong(value) >= min && Long.parseLong(value) <= max);
    }

    Option(String key, String defaultValue, String expected, Predicate<String> isValid) {
        this.key = key;
        this.defaultValue = defaultValue;
        this.expected = expected;
        this.isValid = isValid;
    }

    /** Returns the option of this name, or throws an {@link IllegalArgumentException} that lists all options. */
    public static Option named(String name) {
        return Arrays.stream(values())
                .filter(option -> option.key.equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("mq has no option '%s'; remove it, or use one of %s"
                        .formatted(name, Arrays.toString(values()))));
    }

    String defaultValue() {
        return defaultValue;
    }

    void check(String value) {
        if (!isValid.test(value)) {
            throw new IllegalArgumentException("the option %s is '%s', expected %s".formatted(key, value, expected));
        }
    }

    @Override
    public String toString() {
        return key;
    }
}
