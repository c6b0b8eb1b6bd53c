package io.mq.jms.internal.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Chooses the message type for a payload. A payload that does not match its content type arrives as bytes. */
final class BodyDecoder {

    private static final Pattern TEXTUAL = Pattern.compile("text/.*|application/(.*\\+)?(json|xml)");
    private static final Pattern CHARSET = Pattern.compile("(?i);\\s*+charset=\"?([^\\s\";]+)");
    static final char REPLACEMENT_CHARACTER = 0xFFFD;

    private BodyDecoder() {}

    static MqMessage decode(String contentType, byte[] payload, AllowList allowList) {
        try {
            return switch (contentType.equals(Wire.TEXT) ? Wire.TEXT : mediaType(contentType)) {
                case Wire.TEXT -> new MqTextMessage(text(payload, UTF_8));
                case Wire.BYTES -> new MqBytesMessage(payload);
                case Wire.MAP -> new MqMapMessage(TypedJson.readMap(text(payload, UTF_8)));
                case Wire.STREAM -> new MqStreamMessage(TypedJson.readList(text(payload, UTF_8)));
                case Wire.OBJECT -> new MqObjectMessage(payload, allowList);
                case Wire.NO_BODY -> payload.length == 0 ? new MqMessage() : new MqBytesMessage(payload);
                case Wire.NULL_TEXT -> new MqTextMessage(payload.length == 0 ? null : text(payload, UTF_8));
                default ->
                    TEXTUAL.matcher(mediaType(contentType)).matches()
                            ? new MqTextMessage(text(payload, charset(contentType)))
                            : new MqBytesMessage(payload);
            };
        } catch (IOException | IllegalArgumentException | IllegalStateException malformed) {
            return new MqBytesMessage(payload);
        }
    }

    private static String mediaType(String contentType) {
        int end = contentType.indexOf(';');
        return (end < 0 ? contentType : contentType.substring(0, end)).strip().toLowerCase(Locale.ROOT);
    }

    private static Charset charset(String contentType) {
        Matcher parameter = CHARSET.matcher(contentType);
        return parameter.find() ? Charset.forName(parameter.group(1)) : UTF_8;
    }

    /** Runs the slower, strict decoder only if the fast one may have replaced something. */
    private static String text(byte[] payload, Charset charset) throws CharacterCodingException {
        String text = new String(payload, charset);
        return text.indexOf(REPLACEMENT_CHARACTER) < 0
                ? text
                : charset.newDecoder().decode(ByteBuffer.wrap(payload)).toString();
    }
}
