package io.mq.batch;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Maps JMS names to names that the broker allows. The mapping must never change, because stored data is found by it. */
public final class NameEscapes {

    private NameEscapes() {}

    /** Returns the name of a JMS destination's topic, such as {@code jms_2Forders} for {@code jms/orders}. */
    public static String ofDestination(String name) {
        return escape(name, "._-");
    }

    /** Keeps ASCII letters, digits and {@code kept}. Any other UTF-8 byte becomes an underscore and two hex digits. */
    public static String escape(String text, String kept) {
        StringBuilder escaped = new StringBuilder(text.length());
        for (byte b : text.getBytes(StandardCharsets.UTF_8)) {
            if (b > 0 && (Character.isLetterOrDigit(b) || kept.indexOf(b) >= 0)) {
                escaped.append((char) b);
            } else {
                escaped.append('_').append(HexFormat.of().withUpperCase().toHexDigits(b));
            }
        }
        return escaped.toString();
    }
}
