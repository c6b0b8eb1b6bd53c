package io.mq.batch;

import io.mq.batch.Record.Header;
import java.util.Optional;
import java.util.regex.Pattern;

/** The values that the headers {@code mq.ttl} and {@code mq.expires} may have. Not meant for applications. */
public final class ExpiryHeaders {

    public static final Pattern MILLIS = Pattern.compile("[1-9][0-9]{0,14}");

    /** A time after September 2001. A smaller number is probably a duration or in seconds, and must drop no message. */
    public static final Pattern EPOCH_MILLIS = Pattern.compile("[1-9][0-9]{12,14}");

    /** What a JMS time to live of {@code Long.MAX_VALUE}, or half of it, yields. Times in nanoseconds are lower. */
    private static final Pattern NEVER = Pattern.compile("[4-9][0-9]{18}");

    private ExpiryHeaders() {}

    /**
     * Returns why an expiry header would not have the effect that its author expects, as the rest of a sentence about
     * the headers. 0 stands for no expiry, as in Jakarta Messaging.
     */
    public static Optional<String> findProblem(Header header) {
        String expected = switch (header.name()) {
            case Record.EXPIRES_HEADER ->
                matches(header, EPOCH_MILLIS) || matches(header, NEVER)
                        ? null
                        : "milliseconds since 1970, such as 1900000000000";
            case Record.TTL_HEADER -> matches(header, MILLIS) ? null : "milliseconds, such as 60000";
            default -> null;
        };
        return Optional.ofNullable(expected)
                .map(unit -> "must give %s in %s; or remove it, and set a ttl".formatted(header.name(), unit));
    }

    private static boolean matches(Header header, Pattern valid) {
        return header.value().equals("0") || valid.matcher(header.value()).matches();
    }
}
