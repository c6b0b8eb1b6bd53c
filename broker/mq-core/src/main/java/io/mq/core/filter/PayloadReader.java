package io.mq.core.filter;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * Extracts the fields that a filter names from a JSON payload, without building a document. Other values are skipped in
 * place and checked only for closed quotes and brackets, so their size and depth cost neither heap nor stack.
 */
final class PayloadReader {

    /** Bounds the heap for one message's values. Values that do not fit become {@link Values#OPAQUE}. */
    static final int VALUE_BYTES_MAX = 1 << 20;

    /** The approximate heap of an empty string in a list. */
    private static final int VALUE_OVERHEAD_BYTES = 48;

    /** A longer member name cannot occur in a filter, even if the payload escapes each character in six bytes. */
    private static final int NAME_BYTES_MAX = 6 * Filter.LENGTH_MAX;

    private static final int END = -1;

    private final ByteBuffer json;
    private final Map<FieldPath, List<Object>> values = new HashMap<>();
    private int bytesLeft = VALUE_BYTES_MAX;
    private int at;
    private boolean isMalformed;

    private PayloadReader(ByteBuffer payload) {
        json = payload.slice();
    }

    /**
     * Returns the values of each named path that occurs, in document order. Strings, numbers and booleans are text, as
     * in headers, and a JSON null is null. A payload that is not a JSON object or array has no fields.
     */
    static Map<FieldPath, List<Object>> read(ByteBuffer payload, FieldPath root) {
        return new PayloadReader(payload).document(root);
    }

    private Map<FieldPath, List<Object>> document(FieldPath root) {
        boolean hasByteOrderMark = byteAt(0) == 0xEF && byteAt(1) == 0xBB && byteAt(2) == 0xBF;
        at = hasByteOrderMark ? 3 : 0;
        if (peek() != '{' && peek() != '[') {
            return Map.of();
        }
        value(root, 0);
        return isMalformed || peek() != END ? Map.of() : values;
    }

    /** @param path null if the filter needs nothing in this value */
    private void value(FieldPath path, int depth) {
        int first = peek();
        int start = at;
        if (path == null || depth > FieldPath.STEPS_MAX) {
            skipValue();
            return;
        }
        switch (first) {
            case '{' -> object(path, depth + 1);
            case '[' -> array(path, depth + 1);
            default -> skipValue();
        }
        if (path.isNamed() && !isMalformed) {
            keep(path, start);
        }
    }

    private void object(FieldPath path, int depth) {
        at++;
        if (tryTake('}')) {
            return;
        }
        do {
            expect('"');
            int start = at;
            skipRestOfString();
            FieldPath member = isMalformed || at - start > NAME_BYTES_MAX ? null : path.member(text(start, at - 1));
            expect(':');
            value(member, depth);
        } while (tryTake(','));
        expect('}');
    }

    private void array(FieldPath path, int depth) {
        at++;
        if (tryTake(']')) {
            return;
        }
        FieldPath each = path.element(FieldPath.EACH);
        int index = 0;
        do {
            int start = at;
            FieldPath indexed = path.element(index++);
            if (indexed != null) {
                value(indexed, depth);
            }
            if (indexed == null || each != null) {
                at = start;
                value(each, depth);
            }
        } while (tryTake(','));
        expect(']');
    }

    @SuppressWarnings("ReferenceEquality") // OPAQUE is a sentinel.
    private void keep(FieldPath path, int start) {
        List<Object> kept = values.computeIfAbsent(path, _ -> new ArrayList<>());
        if (!path.hasWildcard()) {
            // Of members with the same name, the last one counts.
            kept.clear();
        }
        int first = byteAt(start);
        int bytes = at - start + VALUE_OVERHEAD_BYTES;
        if (first == '{' || first == '[' || bytes > bytesLeft) {
            if (kept.isEmpty() || kept.getLast() != Values.OPAQUE) {
                kept.add(Values.OPAQUE);
            }
            return;
        }
        bytesLeft -= bytes;
        String text = first == '"' ? text(start + 1, at - 1) : text(start, at);
        kept.add(first != '"' && text.equals("null") ? null : text);
    }

    private void skipValue() {
        int open = 0;
        do {
            int next = peek();
            at++;
            switch (next) {
                case END -> isMalformed = true;
                case '"' -> skipRestOfString();
                case '{', '[' -> open++;
                case '}', ']' -> isMalformed |= --open < 0;
                case ',', ':' -> isMalformed |= open == 0;
                default -> skipRestOfLiteral();
            }
        } while (open > 0 && !isMalformed);
    }

    private void skipRestOfString() {
        for (int next = byteAt(at); next != '"' && next != END; next = byteAt(at)) {
            at += next == '\\' ? 2 : 1;
        }
        expect('"');
    }

    private void skipRestOfLiteral() {
        while (byteAt(at) > ' ' && "\",:[]{}".indexOf(byteAt(at)) < 0) {
            at++;
        }
    }

    private String text(int fromInclusive, int toExclusive) {
        byte[] bytes = new byte[toExclusive - fromInclusive];
        json.get(fromInclusive, bytes);
        String text = new String(bytes, StandardCharsets.UTF_8);
        return text.indexOf('\\') < 0 ? text : unescaped(text);
    }

    private String unescaped(String text) {
        StringBuilder plain = new StringBuilder(text.length());
        try {
            for (int i = 0; i < text.length(); i++) {
                if (text.charAt(i) != '\\') {
                    plain.append(text.charAt(i));
                } else if (text.charAt(++i) == 'u') {
                    plain.append((char) HexFormat.fromHexDigits(text, i + 1, i + 5));
                    i += 4;
                } else {
                    plain.append("\"\\/\b\f\n\r\t".charAt("\"\\/bfnrt".indexOf(text.charAt(i))));
                }
            }
        } catch (IndexOutOfBoundsException | NumberFormatException invalidEscape) {
            isMalformed = true;
        }
        return plain.toString();
    }

    private void expect(char symbol) {
        isMalformed |= !tryTake(symbol);
    }

    private boolean tryTake(char symbol) {
        boolean isThere = !isMalformed && peek() == symbol;
        if (isThere) {
            at++;
        }
        return isThere;
    }

    /** Skips white space and returns the next byte. */
    private int peek() {
        int next = byteAt(at);
        while (next == ' ' || next == '\n' || next == '\r' || next == '\t') {
            next = byteAt(++at);
        }
        return next;
    }

    private int byteAt(int index) {
        return index < json.limit() ? json.get(index) & 0xFF : END;
    }
}
