package io.mq.cli.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonArray;
import io.mq.batch.Record.Header;
import io.mq.cli.message.Content;
import io.mq.cli.message.Encoding;
import io.mq.cli.shell.Json;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** A message as {@code kcat -J} prints it. kcat escapes only ASCII characters, and copies all other bytes into its strings. */
final class KcatJson {

    private KcatJson() {}

    static boolean matches(Json json) {
        return json.names().contains("payload") && (json.has("tstype") || (json.has("broker") && json.has("offset")));
    }

    /** @param isUtf8 false if the JSON was not UTF-8, and was therefore decoded to one character per byte */
    static Content read(Json json, boolean isUtf8, Encoding encoding) {
        if (json.has("payload_error") || json.has("key_error")) {
            throw new IllegalArgumentException("kcat could not decode this message; run kcat without -s");
        }
        boolean hasCreateTime = json.text("tstype").equals("create") && json.isNumber("ts") && json.number("ts") >= 0;
        return new Content(
                json.find("key").map(key -> bytes(key, isUtf8, encoding)),
                bytes(json.text("payload"), isUtf8, encoding),
                headers(json, isUtf8 ? UTF_8 : ISO_8859_1),
                hasCreateTime ? OptionalLong.of(json.number("ts")) : OptionalLong.empty(),
                !json.has("payload"));
    }

    private static byte[] bytes(String text, boolean isUtf8, Encoding encoding) {
        return isUtf8 ? encoding.decode(text) : encoding.decode(text.getBytes(ISO_8859_1));
    }

    private static Header header(String name, String value, Charset charset) {
        return Header.of(
                new String(name.getBytes(charset), UTF_8),
                value == null ? null : ByteBuffer.wrap(value.getBytes(charset)));
    }

    /**
     * Reads headers from an array in which names and values alternate, or from an object.
     *
     * @param charset the one with which the JSON was decoded
     */
    static List<Header> headers(Json json, Charset charset) {
        List<Header> headers = new ArrayList<>();
        if (!(json.members().get("headers") instanceof JsonArray flat)) {
            Content.headersOf(json).forEach((name, value) -> headers.add(header(name, value, charset)));
            return headers;
        }
        for (int at = 0; at < flat.size(); at += 2) {
            if (at + 1 == flat.size()
                    || !flat.get(at).isJsonPrimitive()
                    || !(flat.get(at + 1).isJsonPrimitive() || flat.get(at + 1).isJsonNull())) {
                throw new IllegalArgumentException(
                        "names and values must alternate in an array of \"headers\", as in [\"source\", \"web\"]");
            }
            String value =
                    flat.get(at + 1).isJsonNull() ? null : flat.get(at + 1).getAsString();
            headers.add(header(flat.get(at).getAsString(), value, charset));
        }
        return headers;
    }
}
