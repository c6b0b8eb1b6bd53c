package io.mq.web.representation;

import io.mq.batch.Base64Text;
import io.mq.core.error.BrokerException;
import io.mq.web.request.Field;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;

/** The encoding of keys and payloads in JSON. */
public enum Encoding {
    BASE64 {
        @Override
        public ByteBuffer decode(String field, String text) {
            try {
                return ByteBuffer.wrap(Base64Text.decode(text));
            } catch (IllegalArgumentException e) {
                throw Field.invalid(field, "is not valid base64; set \"encoding\": \"utf8\" to send text");
            }
        }

        @Override
        String encode(ByteBuffer bytes) {
            return StandardCharsets.ISO_8859_1
                    .decode(Base64.getEncoder().encode(bytes.duplicate()))
                    .toString();
        }
    },
    UTF8 {
        @Override
        public ByteBuffer decode(String field, String text) {
            return StandardCharsets.UTF_8.encode(text);
        }

        // Replaces invalid UTF-8 with U+FFFD. This encoding is for display; only base64 is lossless.
        @Override
        String encode(ByteBuffer bytes) {
            return StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
        }
    };

    /** @throws BrokerException if the text is not valid in this encoding */
    public abstract ByteBuffer decode(String field, String text);

    abstract String encode(ByteBuffer bytes);

    /** Returns the spelling that requests use. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
