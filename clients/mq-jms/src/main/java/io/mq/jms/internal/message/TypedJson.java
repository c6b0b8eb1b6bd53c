package io.mq.jms.internal.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.JsonWriter;
import io.mq.batch.Surrogates;
import jakarta.jms.MessageFormatException;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The JSON form of maps and streams. Strings, booleans and null are plain JSON. Any other value is an object whose only
 * member names the type: {@code {"item":"tea","count":{"int":3}}}. A bare number is read as a long or a double.
 *
 * <p>The read methods throw {@link IOException}, {@link IllegalArgumentException} or {@link IllegalStateException} for
 * any other input.
 */
final class TypedJson {

    private interface Content {
        void writeTo(JsonWriter out) throws IOException, MessageFormatException;
    }

    private TypedJson() {}

    static byte[] writeMap(Map<String, Object> entries) throws MessageFormatException {
        return write(out -> {
            out.beginObject();
            for (Map.Entry<String, Object> entry : entries.entrySet()) {
                writeValue(out.name(entry.getKey()), entry.getValue());
            }
            out.endObject();
        });
    }

    static byte[] writeList(List<Object> fields) throws MessageFormatException {
        return write(out -> {
            out.beginArray();
            for (Object field : fields) {
                writeValue(out, field);
            }
            out.endArray();
        });
    }

    private static byte[] write(Content content) throws MessageFormatException {
        StringWriter text = new StringWriter();
        try (JsonWriter out = new JsonWriter(text)) {
            content.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return escapeUnpairedSurrogates(text.toString()).getBytes(UTF_8);
    }

    /** UTF-8 cannot encode half of a surrogate pair, but a JSON string can. */
    private static String escapeUnpairedSurrogates(String json) {
        StringBuilder escaped = new StringBuilder();
        int from = 0;
        for (int at = Surrogates.findUnpaired(json, 0); at >= 0; at = Surrogates.findUnpaired(json, from)) {
            escaped.append(json, from, at).append("\\u").append(Integer.toHexString(json.charAt(at)));
            from = at + 1;
        }
        return from == 0 ? json : escaped.append(json, from, json.length()).toString();
    }

    private static void writeValue(JsonWriter out, Object value) throws IOException, MessageFormatException {
        ValueType type = ValueType.of(value);
        switch (type) {
            case NULL -> out.nullValue();
            case STRING -> out.value((String) value);
            case BOOLEAN -> out.value((Boolean) value);
            default -> {
                out.beginObject().name(type.label);
                if (value instanceof Number number && Double.isFinite(number.doubleValue())) {
                    out.value(number);
                } else {
                    out.value(type.format(value));
                }
                out.endObject();
            }
        }
    }

    static Map<String, Object> readMap(String json) throws IOException {
        Map<String, Object> entries = new LinkedHashMap<>();
        JsonReader in = new JsonReader(new StringReader(json));
        in.beginObject();
        while (in.hasNext()) {
            entries.put(in.nextName(), readValue(in));
        }
        in.endObject();
        requireEnd(in);
        return entries;
    }

    static List<Object> readList(String json) throws IOException {
        List<Object> fields = new ArrayList<>();
        JsonReader in = new JsonReader(new StringReader(json));
        in.beginArray();
        while (in.hasNext()) {
            fields.add(readValue(in));
        }
        in.endArray();
        requireEnd(in);
        return fields;
    }

    private static Object readValue(JsonReader in) throws IOException {
        return switch (in.peek()) {
            case STRING -> in.nextString();
            case BOOLEAN -> in.nextBoolean();
            case NUMBER -> {
                String number = in.nextString();
                boolean whole = number.chars().noneMatch(c -> c == '.' || c == 'e' || c == 'E');
                yield (whole ? ValueType.LONG : ValueType.DOUBLE).parse(number);
            }
            case NULL -> {
                in.nextNull();
                yield null;
            }
            default -> {
                in.beginObject();
                Object value = ValueType.labelled(in.nextName()).parse(in.nextString());
                in.endObject();
                yield value;
            }
        };
    }

    private static void requireEnd(JsonReader in) throws IOException {
        if (in.peek() != JsonToken.END_DOCUMENT) {
            throw new IOException("text follows the JSON value");
        }
    }
}
