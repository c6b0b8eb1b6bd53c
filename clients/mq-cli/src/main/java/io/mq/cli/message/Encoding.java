package io.mq.cli.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mq.batch.Base64Text;
import java.util.Locale;

/** The text encoding of a key and payload in arguments, input lines and JSON. */
public enum Encoding {
    UTF8,
    BASE64;

    public static Encoding named(String name) {
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "utf8", "utf-8" -> UTF8;
            case "base64" -> BASE64;
            default -> throw new IllegalArgumentException("the encoding must be utf8 or base64");
        };
    }

    public byte[] decode(String text) {
        return decode(text.getBytes(UTF_8));
    }

    public byte[] decode(byte[] text) {
        try {
            return this == UTF8 ? text : Base64Text.decode(new String(text, UTF_8).replaceAll("\\s", ""));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("the key or payload is not base64", e);
        }
    }
}
