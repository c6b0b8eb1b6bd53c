package io.mq.batch;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigDecimal;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A message in mq's own JSON: written by hand, printed by the CLI, or returned by the REST API. The server and the CLI
 * each tokenize an object with their JSON library, and this class interprets its members. Not meant for applications.
 *
 * <p>Methods throw {@link InvalidMemberException} for invalid input.
 */
public final class MessageLine {

    public static final String UTF8 = "utf8";
    public static final String BASE64 = "base64";

    /** The members that describe the message to publish. */
    public static final List<String> MEMBERS = List.of("payload", "key", "headers", "encoding", "partition", "ttl");

    /** The members that the constructor expects as maps if they are objects. */
    public static final Set<String> OBJECT_MEMBERS = Set.of("headers", "error");

    /** The members that may be left over from an export. */
    private static final Set<String> EXPORT_MEMBERS = Set.of(
            "topic",
            "offset",
            "timestamp",
            "messageId",
            "scheduleId",
            "dueAt",
            "payloadBytes",
            "truncated",
            "token",
            "attempt",
            "attempts",
            "cause",
            "reason",
            "explanation",
            "original",
            "decoded");

    private static final Pattern WHITE_SPACE = Pattern.compile("\\s");

    /** Longer numbers are refused without parsing, which would be slow. */
    private static final int DIGITS_MAX = 100;

    private final Map<String, ?> members;
    private final Optional<String> chosenEncoding;

    /** A number, boolean, array or object, as compact JSON. */
    public record Literal(String json) {}

    /** Reports an invalid member. The message begins with the member's name. */
    public static final class InvalidMemberException extends IllegalArgumentException {

        private static final long serialVersionUID = 1;

        private final String member;

        private InvalidMemberException(String member, String rule) {
            super(member + " " + rule);
            this.member = member;
        }

        public String member() {
            return member;
        }
    }

    /**
     * Refuses an export that lacks the message's content.
     *
     * @param members each value is null, a string, a {@link Literal} or, for {@link #OBJECT_MEMBERS}, a map of these
     * @param chosenEncoding the user's choice for lines that state no encoding
     */
    public MessageLine(Map<String, ?> members, Optional<String> chosenEncoding) {
        this.members = members;
        this.chosenEncoding = chosenEncoding;
        if (members.get("error") instanceof Map<?, ?> error && error.containsKey("detail") && !has("payload")) {
            throw new InvalidMemberException(
                    "error",
                    "shows that the export failed here (%.500s); export again, or remove this line"
                            .formatted(textOf(error.get("detail"))));
        }
        if (text("truncated").equalsIgnoreCase("true")) {
            throw new InvalidMemberException("payload", "is truncated; export it again without 'truncate'");
        }
        if (isExport() && text("payload").isEmpty() && headers().containsKey("mq.damaged")) {
            throw new InvalidMemberException(
                    "payload", "was damaged on disk, so the export lacks it; remove this line");
        }
    }

    /** Returns a member that is probably a mistake. Complete exports have none, because releases add members. */
    public Optional<String> findUnknownMember() {
        if (has("payload") && has("headers") && ((has("offset") && has("timestamp")) || has("scheduleId"))) {
            return Optional.empty();
        }
        return members.keySet().stream()
                .filter(name -> !MEMBERS.contains(name) && !EXPORT_MEMBERS.contains(name) && has(name))
                .findFirst();
    }

    public boolean isExport() {
        return has("offset") || has("scheduleId");
    }

    /** Returns whether the REST API wrote the line. Up to 0.3.0, it did not state the encoding. */
    public boolean isFromRest() {
        return has("messageId") || has("payloadBytes") || has("explanation");
    }

    /** Returns whether the CLI wrote the line. It states the encoding unless that is UTF-8. */
    public boolean isFromCli() {
        return isExport() && !isFromRest() && (has("topic") || has("scheduleId"));
    }

    /** Returns {@link #UTF8} or {@link #BASE64} if the line states it or the user chose it. */
    public Optional<String> encoding() {
        return find("encoding").or(() -> chosenEncoding).map(name -> switch (name.toLowerCase(Locale.ROOT)) {
            case UTF8, "utf-8" -> UTF8;
            case BASE64 -> BASE64;
            default -> throw new InvalidMemberException("encoding", "must be utf8 or base64");
        });
    }

    /** Returns whether the key or payload depends on an encoding that the caller has to assume. */
    public boolean lacksEncoding() {
        return encoding().isEmpty()
                && (members.get("key") instanceof String || members.get("payload") instanceof String);
    }

    /** Returns whether a REST export as text may have replaced invalid bytes with U+FFFD. */
    public boolean mayHaveLostBytes() {
        return isFromRest()
                && encoding().equals(Optional.of(UTF8))
                && Stream.of("key", "payload").anyMatch(name -> text(name).contains("\ufffd"));
    }

    public Optional<byte[]> key(String encoding) {
        return has("key") ? Optional.of(bytes("key", encoding)) : Optional.empty();
    }

    public byte[] payload(String encoding) {
        if (!has("payload") && !has("key") && !has("headers")) {
            throw new InvalidMemberException("payload", "is missing; \"payload\": \"\" makes an empty message");
        }
        return bytes("payload", encoding);
    }

    private byte[] bytes(String name, String encoding) {
        String text = text(name);
        boolean isAssumed = encoding().isEmpty();
        if (encoding.equals(UTF8) || (isAssumed && members.get(name) instanceof Literal)) {
            return requireEncodable(name, text).getBytes(UTF_8);
        }
        // Declared base64 may be wrapped in lines. Otherwise white space shows that the assumption is wrong.
        String digits = isAssumed ? text : WHITE_SPACE.matcher(text).replaceAll("");
        try {
            return Base64.getDecoder().decode(digits.replace('-', '+').replace('_', '/'));
        } catch (IllegalArgumentException e) {
            throw new InvalidMemberException(name, "is not valid base64; set \"encoding\": \"utf8\" to send text");
        }
    }

    private static String requireEncodable(String name, String text) {
        if (text.codePoints().anyMatch(c -> c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE)) {
            throw new InvalidMemberException(name, "has an unpaired surrogate; use base64 for binary data");
        }
        return text;
    }

    /** Returns a new map of the headers, in which a null value has become empty. */
    public Map<String, String> headers() {
        Map<String, String> headers = new LinkedHashMap<>();
        if (members.get("headers") instanceof Map<?, ?> given) {
            given.forEach((name, value) -> headers.put(textOf(name), textOf(value)));
        } else if (has("headers")) {
            throw new InvalidMemberException("headers", "is not an object such as {\"source\": \"web\"}");
        }
        return headers;
    }

    /** Returns the target partition. An export has none, because its partition belongs to the source topic. */
    public Optional<Integer> partition() {
        return isExport() ? Optional.empty() : find("partition").map(MessageLine::parsePartition);
    }

    private static int parsePartition(String text) {
        try {
            if (text.length() <= DIGITS_MAX && !text.startsWith("-")) {
                return new BigDecimal(text).intValueExact();
            }
        } catch (ArithmeticException | NumberFormatException e) {
            // Reported below, like a negative number.
        }
        throw new InvalidMemberException("partition", "must be a non-negative integer");
    }

    /** Returns a member as text, unless it is absent or null. */
    public Optional<String> find(String name) {
        return Optional.ofNullable(members.get(name)).map(MessageLine::textOf);
    }

    private boolean has(String name) {
        return members.get(name) != null;
    }

    private String text(String name) {
        return textOf(members.get(name));
    }

    private static String textOf(Object value) {
        if (value instanceof Literal literal) {
            return literal.json();
        }
        return value == null ? "" : value.toString();
    }
}
