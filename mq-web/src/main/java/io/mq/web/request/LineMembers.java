package io.mq.web.request;

import io.mq.batch.MessageLine;
import jakarta.json.stream.JsonParser;
import jakarta.json.stream.JsonParser.Event;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Tokenizes a JSON object for {@link MessageLine}. It builds no tree of nested values, which could exhaust the heap. */
final class LineMembers {

    /** Limits the nesting of a value, because the parser keeps an object for each level. */
    private static final int DEPTH_MAX = 255;

    private static final int ENTRY_MEMBERS_MAX = 3;

    private static final String ESCAPED = "\"\\\b\f\n\r\t";
    private static final String ESCAPES = "\"\\bfnrt";

    private LineMembers() {}

    static Map<String, Object> parse(String object) {
        try (JsonParser parser = JsonBody.PARSERS.createParser(new StringReader(object))) {
            parser.next();
            return members(parser, "");
        }
    }

    private static Map<String, Object> members(JsonParser parser, String parent) {
        boolean isLine = parent.isEmpty();
        String owner = isLine ? "body" : parent;
        Map<String, Object> members = new LinkedHashMap<>();
        while (parser.next() == Event.KEY_NAME) {
            JsonBody.requireBelowEntryLimit(owner, members.size());
            String given = JsonBody.text(parser, owner);
            String name = isLine ? Names.declared(given) : given;
            String path = Names.truncated(isLine ? name : parent + "." + name);
            if (members.containsKey(name)) {
                throw Field.invalid(path, "is specified more than once");
            }
            members.put(name, value(parser, path));
        }
        return members;
    }

    private static Object value(JsonParser parser, String path) {
        Event first = parser.next();
        if (first == Event.START_OBJECT && MessageLine.OBJECT_MEMBERS.contains(path)) {
            return members(parser, path);
        }
        if (first == Event.START_ARRAY && path.equals(MessageLine.HEADER_LIST)) {
            List<Object> entries = new ArrayList<>();
            for (Event event = parser.next(); event != Event.END_ARRAY; event = parser.next()) {
                JsonBody.requireBelowEntryLimit(path, entries.size());
                entries.add(event == Event.START_OBJECT ? entry(parser, path) : compact(parser, event, path));
            }
            return entries;
        }
        if (first == Event.VALUE_STRING) {
            return JsonBody.text(parser, path);
        }
        return first == Event.VALUE_NULL ? null : new MessageLine.Literal(compact(parser, first, path));
    }

    /** Refuses a large entry at once, because the limit on each object does not bound a list of objects. */
    private static Map<String, Object> entry(JsonParser parser, String path) {
        Map<String, Object> entry = members(parser, path);
        if (entry.size() > ENTRY_MEMBERS_MAX) {
            throw Field.invalid(path, "needs entries that have only a name, and a value or base64");
        }
        return entry;
    }

    /** Copies a value without white space. A {@code JsonGenerator} would change the spelling of numbers. */
    private static String compact(JsonParser parser, Event first, String path) {
        StringBuilder json = new StringBuilder();
        int depth = 0;
        boolean isAfterValue = false;
        for (Event event = first; ; event = parser.next()) {
            boolean opens = event == Event.START_OBJECT || event == Event.START_ARRAY;
            boolean closes = event == Event.END_OBJECT || event == Event.END_ARRAY;
            if (isAfterValue && !closes) {
                json.append(',');
            }
            append(json, parser, event);
            isAfterValue = !opens && event != Event.KEY_NAME;
            depth += (opens ? 1 : 0) - (closes ? 1 : 0);
            if (depth > DEPTH_MAX) {
                throw Field.invalid(path, "has more than %d levels; write it as a string".formatted(DEPTH_MAX));
            }
            if (depth == 0) {
                return json.toString();
            }
        }
    }

    private static void append(StringBuilder json, JsonParser parser, Event event) {
        switch (event) {
            case START_OBJECT -> json.append('{');
            case END_OBJECT -> json.append('}');
            case START_ARRAY -> json.append('[');
            case END_ARRAY -> json.append(']');
            case KEY_NAME -> appendQuoted(json, parser.getString()).append(':');
            case VALUE_STRING -> appendQuoted(json, parser.getString());
            case VALUE_NUMBER -> json.append(parser.getString());
            case VALUE_TRUE -> json.append("true");
            case VALUE_FALSE -> json.append("false");
            case VALUE_NULL -> json.append("null");
        }
    }

    private static StringBuilder appendQuoted(StringBuilder json, String text) {
        json.append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            int escape = ESCAPED.indexOf(c);
            if (escape >= 0) {
                json.append('\\').append(ESCAPES.charAt(escape));
            } else if (c < ' ') {
                json.append("\\u").append(HexFormat.of().toHexDigits(c));
            } else {
                json.append(c);
            }
        }
        return json.append('"');
    }
}
