package io.mq.cli.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.gson.JsonArray;
import io.mq.cli.message.Content;
import io.mq.cli.message.Encoding;
import io.mq.cli.shell.Json;
import io.mq.cli.shell.PlainText;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** A message as {@code kcat -J} prints it. kcat escapes only ASCII characters, and copies all other bytes into its strings. */
final class KcatJson {

    private KcatJson() {}

    static boolean matches(Json json) {
        return json.names().contains("payload") && (json.has("tstype") || (json.has("broker") && json.has("offset")));
    }

    /** @param isUtf8 false if the JSON was not UTF-8, and was therefore decoded to one character per byte */
    static Content read(Json json, boolean isUtf8, Encoding encoding, Consumer<String> warnings) {
        if (json.has("payload_error") || json.has("key_error")) {
            throw new IllegalArgumentException("kcat could not decode this message; run kcat without -s");
        }
        if (!json.has("payload")) {
            warnings.accept("a null payload (a Kafka tombstone) is published as an empty payload");
        }
        return new Content(
                json.find("key").map(key -> bytes(key, isUtf8, encoding)),
                bytes(json.text("payload"), isUtf8, encoding),
                headers(json, text -> isUtf8 ? text : headerText(text.getBytes(ISO_8859_1), warnings), warnings));
    }

    private static byte[] bytes(String text, boolean isUtf8, Encoding encoding) {
        return isUtf8 ? encoding.decode(text) : encoding.decode(text.getBytes(ISO_8859_1));
    }

    private static String headerText(byte[] bytes, Consumer<String> warnings) {
        return PlainText.decode(bytes).orElseGet(() -> {
            warnings.accept("a binary header is published as base64, because mq's headers are text");
            return Base64.getEncoder().encodeToString(bytes);
        });
    }

    /** Reads headers from an array in which names and values alternate, or from an object. */
    static Map<String, String> headers(Json json, UnaryOperator<String> decoder, Consumer<String> warnings) {
        Map<String, String> headers = new LinkedHashMap<>();
        if (!(json.members().get("headers") instanceof JsonArray flat)) {
            Content.headersOf(json).forEach((name, value) -> headers.put(decoder.apply(name), decoder.apply(value)));
            return headers;
        }
        for (int at = 0; at < flat.size(); at += 2) {
            if (at + 1 == flat.size()
                    || !flat.get(at).isJsonPrimitive()
                    || !(flat.get(at + 1).isJsonPrimitive() || flat.get(at + 1).isJsonNull())) {
                throw new IllegalArgumentException(
                        "names and values must alternate in an array of \"headers\", as in [\"source\", \"web\"]");
            }
            String value = flat.get(at + 1).isJsonNull() ? "" : flat.get(at + 1).getAsString();
            if (headers.put(decoder.apply(flat.get(at).getAsString()), decoder.apply(value)) != null) {
                warnings.accept("a repeated header keeps only its last value");
            }
        }
        return headers;
    }
}
