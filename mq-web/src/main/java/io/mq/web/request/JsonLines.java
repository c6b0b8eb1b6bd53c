package io.mq.web.request;

import io.mq.batch.MessageLine;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import jakarta.json.JsonException;
import jakarta.ws.rs.core.MediaType;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Splits a body into JSON objects. It relies on braces instead of line ends, because {@code jq} indents its output and
 * {@code curl -d} removes line ends. The objects may also be in arrays.
 *
 * <p>The body is decoded piece by piece, because the memory charged for a request does not cover its whole text.
 */
public final class JsonLines {

    private static final int QUOTED_CHARS = 30;

    private static final String SHAPE_ADVICE =
            "; each line is a message such as {\"payload\": \"SGk=\"}; delay, deliverAt"
                    + " and durability are query parameters, and 'mq publish' reads other formats";

    private final Reader text;
    private final char[] piece = new char[4096];
    private int limit;
    private int position;
    private int line = 1;

    private JsonLines(Reader text) {
        this.text = text;
    }

    /**
     * Parses one object at a time, and passes it to the action.
     *
     * @param encoding the encoding of lines that state none
     * @throws BrokerException if an object is invalid or the action rejects it; the error names the line where it starts
     */
    public static void forEach(
            byte[] body, MediaType mediaType, Optional<String> encoding, Consumer<MessageLine> action) {
        new JsonLines(BodyText.reader(body, mediaType)).split(object -> {
            MessageLine message = new MessageLine(LineMembers.parse(object), encoding);
            message.findUnknownMember().ifPresent(name -> {
                throw Names.unknown("", name, MessageLine.MEMBERS, MessageLine.MEMBERS, SHAPE_ADVICE);
            });
            action.accept(message);
        });
    }

    private void split(Consumer<String> action) {
        boolean isInArray = false;
        int count = 0;
        while (hasNext()) {
            char c = next();
            if (c == '{') {
                read(++count, action);
            } else if (c == (isInArray ? ']' : '[')) {
                isInArray = !isInArray;
            } else if (!isSeparator(c)) {
                String found = c + restOfLine();
                throw at(
                        line,
                        count + 1,
                        Field.invalid("body", "must have one JSON object per line, found " + Field.quoted(found)));
            }
        }
        if (isInArray) {
            throw at(
                    line, count + 1, Field.invalid("body", "ends inside a JSON list; check that the file is complete"));
        }
        if (count == 0) {
            throw Field.invalid("body", "has no messages; send one JSON object per line");
        }
    }

    /** Files that were concatenated may each start with a byte order mark. */
    private static boolean isSeparator(char c) {
        return Character.isWhitespace(c) || c == ',' || c == '\uFEFF';
    }

    private void read(int number, Consumer<String> action) {
        int firstLine = line;
        try {
            action.accept(restOfObject());
        } catch (JsonException e) {
            throw at(
                    firstLine,
                    number,
                    Field.invalid("body", "is not valid JSON; check the quotes, commas and braces of this object"));
        } catch (MessageLine.InvalidMemberException e) {
            throw at(
                    firstLine,
                    number,
                    BrokerException.of(Reason.INVALID_FIELD, e.getMessage(), Map.of("field", e.member())));
        } catch (BrokerException e) {
            throw at(firstLine, number, e);
        }
    }

    /** Returns the object whose opening brace was just read, or the rest of the text if it is never closed. */
    private String restOfObject() {
        StringBuilder object = new StringBuilder("{");
        int depth = 1;
        while (depth > 0 && hasNext()) {
            char c = next();
            object.append(c);
            switch (c) {
                case '"' -> copyRestOfString(object);
                case '{' -> depth++;
                case '}' -> depth--;
                default -> {}
            }
        }
        return object.toString();
    }

    private void copyRestOfString(StringBuilder target) {
        boolean isEscaped = false;
        boolean isClosed = false;
        while (!isClosed && hasNext()) {
            int start = position;
            while (!isClosed && position < limit) {
                char c = piece[position++];
                isClosed = c == '"' && !isEscaped;
                isEscaped = c == '\\' && !isEscaped;
            }
            target.append(piece, start, position - start);
        }
    }

    /** Returns enough of the current line to quote it in an error. */
    private String restOfLine() {
        StringBuilder rest = new StringBuilder();
        while (rest.length() < QUOTED_CHARS && hasNext() && piece[position] != '\n' && piece[position] != '\r') {
            rest.append(next());
        }
        return rest.toString();
    }

    private boolean hasNext() {
        if (position == limit) {
            position = 0;
            try {
                limit = text.read(piece);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return position < limit;
    }

    private char next() {
        char c = piece[position++];
        if (c == '\n' || (c == '\r' && !(hasNext() && piece[position] == '\n'))) {
            line++;
        }
        return c;
    }

    private static BrokerException at(int line, int number, BrokerException e) {
        Map<String, String> metadata = new HashMap<>(e.metadata());
        metadata.put("line", Integer.toString(line));
        metadata.put("message", Integer.toString(number));
        String place = line == number ? "line " + line : "line %d (message %d)".formatted(line, number);
        return BrokerException.of(e.reason(), place + ": " + e.getMessage(), metadata);
    }
}
