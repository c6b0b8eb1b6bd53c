package io.mq.batch;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mq.batch.Record.Header;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.time.format.ResolverStyle;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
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
    public static final List<String> MEMBERS = List.of(
            "payload",
            "key",
            "headers",
            "encoding",
            "partition",
            "ttl",
            "dueAt",
            "tombstone",
            "createTimeMillis",
            "headerList");

    /** The members that the constructor expects as maps if they are objects. */
    public static final Set<String> OBJECT_MEMBERS = Set.of("headers", "error", "explanation");

    /** The member that the constructor expects as a list if it is an array, with a map for each object in it. */
    public static final String HEADER_LIST = "headerList";

    /** The members that may be left over from an export. */
    private static final Set<String> EXPORT_MEMBERS = Set.of(
            "topic",
            "offset",
            "timestamp",
            "messageId",
            "scheduleId",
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

    private static final Set<String> ENTRY_MEMBERS = Set.of("name", "value", "base64");

    private static final Pattern WHITE_SPACE = Pattern.compile("\\s");

    /** Databases and {@code strftime} write the offset as +01 or +0100. */
    private static final DateTimeFormatter TIMESTAMP = new DateTimeFormatterBuilder()
            .append(DateTimeFormatter.ISO_LOCAL_DATE_TIME)
            .parseLenient()
            .appendOffset("+HH", "Z")
            .toFormatter(Locale.ROOT)
            .withResolverStyle(ResolverStyle.STRICT);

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

    /**
     * Returns the message, without the members {@code ttl} and {@code dueAt}. A dead or parked message loses an expiry
     * time that has passed, because a redrive would deliver it too.
     */
    public Record record(String encoding) {
        if (Stream.of("payload", "key", "headers", HEADER_LIST).noneMatch(this::has)) {
            throw new InvalidMemberException("payload", "is missing; \"payload\": \"\" makes an empty message");
        }
        Optional<ByteBuffer> key = has("key") ? Optional.of(ByteBuffer.wrap(bytes("key", encoding))) : Optional.empty();
        ByteBuffer payload = ByteBuffer.wrap(bytes("payload", encoding));
        String tombstone = find("tombstone").orElse("false");
        if (!tombstone.equals("true") && !tombstone.equals("false")) {
            throw new InvalidMemberException("tombstone", "must be true or false");
        }
        if (tombstone.equals("true") && payload.hasRemaining()) {
            throw new InvalidMemberException("tombstone", "and payload are mutually exclusive; specify only one");
        }
        Record record = new Record(
                key,
                payload,
                HeaderLists.merge(headerList(), headers()),
                has("createTimeMillis")
                        ? OptionalLong.of(number("createTimeMillis", Long.MAX_VALUE))
                        : OptionalLong.empty(),
                tombstone.equals("true"));
        return isDeadOrParked(record) ? record.without(MessageLine::hasPassed) : record;
    }

    /** Recognizes a queue's export by REST and by the CLI, and a message of a dead-letter topic. */
    private boolean isDeadOrParked(Record record) {
        if (members.get("explanation") instanceof Map<?, ?> why) {
            return Set.of("dead", "parked").contains(textOf(why.get("state")));
        }
        return has("attempts") || record.lastHeaderValue(Record.DEAD_LETTER_PREFIX + "cause") != null;
    }

    private static boolean hasPassed(Header header) {
        return header.name().equals(Record.EXPIRES_HEADER)
                && ExpiryHeaders.EPOCH_MILLIS.matcher(header.value()).matches()
                && Long.parseLong(header.value()) <= System.currentTimeMillis();
    }

    private List<Header> headerList() {
        if (!has(HEADER_LIST)) {
            return List.of();
        }
        if (!(members.get(HEADER_LIST) instanceof List<?> entries)
                || !entries.stream()
                        .allMatch(entry -> entry instanceof Map<?, ?> map && ENTRY_MEMBERS.containsAll(map.keySet()))) {
            throw new InvalidMemberException(
                    HEADER_LIST, "is not a list such as [{\"name\": \"id\", \"base64\": \"/w==\"}]");
        }
        try {
            return entries.stream()
                    .map(entry -> (Map<?, ?>) entry)
                    .map(entry -> HeaderLists.fromJson(
                            textOrNull(entry.get("name")),
                            textOrNull(entry.get("value")),
                            textOrNull(entry.get("base64"))))
                    .toList();
        } catch (IllegalArgumentException e) {
            throw new InvalidMemberException(HEADER_LIST, e.getMessage());
        }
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
            return Base64Text.decode(digits);
        } catch (IllegalArgumentException e) {
            throw new InvalidMemberException(name, "is not valid base64; set \"encoding\": \"utf8\" to send text");
        }
    }

    private static String requireEncodable(String name, String text) {
        if (Surrogates.findUnpaired(text, 0) >= 0) {
            throw new InvalidMemberException(name, "has an unpaired surrogate; use base64 for binary data");
        }
        return text;
    }

    /** Returns a new map of the headers, in which a null value has become empty. */
    private Map<String, String> headers() {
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
        return isExport() || !has("partition")
                ? Optional.empty()
                : Optional.of((int) number("partition", Integer.MAX_VALUE));
    }

    public Optional<Duration> ttl() {
        try {
            return find("ttl").map(DurationParser::parse);
        } catch (IllegalArgumentException e) {
            throw new InvalidMemberException("ttl", "'%.80s' %s".formatted(text("ttl"), e.getMessage()));
        }
    }

    /** Returns when a scheduled message is due. A message with an offset has already been appended to a topic. */
    public Optional<Instant> dueAt() {
        try {
            return has("offset")
                    ? Optional.empty()
                    : find("dueAt").map(time -> TIMESTAMP.parse(time.replace(' ', 'T'), Instant::from));
        } catch (DateTimeParseException e) {
            throw new InvalidMemberException(
                    "dueAt",
                    "'%.80s' is not a timestamp with a time zone, such as 2026-01-31T12:00:00Z"
                            .formatted(text("dueAt")));
        }
    }

    private long number(String name, long max) {
        String text = text(name);
        try {
            if (text.length() <= DIGITS_MAX && !text.startsWith("-")) {
                long value = new BigDecimal(text).longValueExact();
                if (value <= max) {
                    return value;
                }
            }
        } catch (ArithmeticException | NumberFormatException e) {
            // Reported below, like a negative number.
        }
        throw new InvalidMemberException(name, "must be a non-negative integer");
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

    private static String textOrNull(Object value) {
        return value == null ? null : textOf(value);
    }

    private static String textOf(Object value) {
        if (value instanceof Literal literal) {
            return literal.json();
        }
        return value == null ? "" : value.toString();
    }
}
