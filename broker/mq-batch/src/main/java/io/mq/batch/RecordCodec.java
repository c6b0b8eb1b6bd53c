package io.mq.batch;

import io.mq.batch.Record.Header;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Encodes and decodes one record, which is the protobuf message {@code mq.Record} in {@code mq.proto}. Its field
 * numbers match those of {@code mq.PublishRequest} and {@code mq.Message}, so the server can copy a stored record into
 * a response without decoding it.
 *
 * <table>
 * <caption>mq.Record</caption>
 * <tr><th>tag</th><th>field</th><th>content</th></tr>
 * <tr><td>0x12</td><td>payload = 2</td><td>length, bytes</td></tr>
 * <tr><td>0x1A</td><td>headers = 3, repeated</td><td>length, then a map entry: 0x0A name, 0x12 value</td></tr>
 * <tr><td>0x32</td><td>key = 6, optional</td><td>length, bytes</td></tr>
 * <tr><td>0x58</td><td>create_time = 11, optional</td><td>varint: milliseconds since 1970</td></tr>
 * <tr><td>0x60</td><td>null_payload = 12</td><td>varint: 1. Ignored unless the payload is empty</td></tr>
 * <tr><td>0x6A</td><td>raw_headers = 13, repeated</td><td>like a map entry, but the value is any bytes, or absent</td></tr>
 * </table>
 *
 * <p>Fields 3 and 13 are interleaved in the order of the headers. A text header always uses field 3, so that readers
 * that do not know field 13 still see it.
 */
public final class RecordCodec {

    /**
     * The maximum number of headers in a published record. The size limit alone does not bound memory use, because a
     * decoded header can take 20 times its encoded size.
     */
    public static final int HEADERS_MAX = 100_000;

    /** Stands for an absent create time where a primitive is used. Kafka uses the same value. */
    public static final long NO_CREATE_TIME = -1;

    /** The name of the header in which {@link #withBoundedHeaders} reports how many headers it omitted. */
    public static final String OMITTED_HEADER = "mq.headers.omitted";

    /**
     * The header limit for stored records. It is higher than {@link #HEADERS_MAX} because the broker adds headers to
     * dead letters.
     */
    private static final int DECODED_HEADERS_MAX = HEADERS_MAX + 100;

    /** Enough for a message that was dead-lettered five times, with room below {@link #DECODED_HEADERS_MAX} for more. */
    private static final int EXEMPT_HEADERS_MAX = 50;

    /** Enough to frame 1,000 headers and to dead-letter a message five times, which adds up to 4 KiB each time. */
    private static final int EXEMPT_BYTES_MAX = 32 << 10;

    /**
     * If a record has at most this many headers, {@link #decodeCompactly} decodes them all at once, which takes up to
     * about 128 KiB. A record with more headers has them decoded on each access, which saves memory but is slower if
     * they are read twice.
     */
    private static final int EAGER_HEADERS_MAX = 1024;

    static final int PAYLOAD = 2 << 3 | 2;
    static final int HEADER = 3 << 3 | 2;
    static final int KEY = 6 << 3 | 2;
    static final int CREATE_TIME = 11 << 3;
    static final int NULL_PAYLOAD = 12 << 3;
    static final int RAW_HEADER = 13 << 3 | 2;

    /** A field of {@code mq.Record} that only requests and responses use. */
    private static final int HEADER_LIST = 14 << 3 | 2;

    static final int ENTRY_NAME = 1 << 3 | 2;
    static final int ENTRY_VALUE = 2 << 3 | 2;

    private static final int VARINT_BYTES_MAX = 10;

    static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    private RecordCodec() {}

    /** Returns the encoded size of the record. */
    public static int sizeOf(Record record) {
        int size = fieldSize(record.payload().remaining());
        for (Header header : record.headers()) {
            size += fieldSize(entrySize(header));
        }
        return size + record.key().map(k -> fieldSize(k.remaining())).orElse(0) + scalarsSize(record);
    }

    private static int scalarsSize(Record record) {
        return scalarsSize(record.createTimeMillis().orElse(NO_CREATE_TIME), record.isTombstone());
    }

    static int scalarsSize(long createTimeMillis, boolean isTombstone) {
        return (createTimeMillis < 0 ? 0 : 1 + Varint.sizeOfLong(createTimeMillis)) + (isTombstone ? 2 : 0);
    }

    static void putScalars(ByteBuffer target, long createTimeMillis, boolean isTombstone) {
        if (createTimeMillis >= 0) {
            Varint.putLong(target.put((byte) CREATE_TIME), createTimeMillis);
        }
        if (isTombstone) {
            target.put((byte) NULL_PAYLOAD).put((byte) 1);
        }
    }

    /**
     * Returns the size to charge against a memory budget: the encoded size plus the
     * {@linkplain Record#headerOverheadBytes header overhead}.
     */
    public static int weightOf(Record record) {
        return sizeOf(record) + record.headerOverheadBytes();
    }

    static void encode(Record record, ByteBuffer target) {
        putBytes(target, PAYLOAD, record.payload());
        for (Header header : record.headers()) {
            Varint.put(target, header.isText() ? HEADER : RAW_HEADER);
            Varint.put(target, entrySize(header));
            putString(target, ENTRY_NAME, header.name());
            if (header.isText()) {
                putString(target, ENTRY_VALUE, header.value());
            } else if (!header.isNull()) {
                putBytes(target, ENTRY_VALUE, header.binary());
            }
        }
        record.key().ifPresent(key -> putBytes(target, KEY, key));
        putScalars(target, record.createTimeMillis().orElse(NO_CREATE_TIME), record.isTombstone());
    }

    /**
     * Decodes one record, and skips unknown fields. The key and payload of the result are views of {@code source}.
     *
     * @throws InvalidBatchException if the bytes are not a valid record
     */
    public static Record decode(ByteBuffer source) {
        return read(source.slice(), Integer.MAX_VALUE);
    }

    /**
     * Like {@link #decode}, but if the record has very many headers, they are not decoded. They stay in {@code source},
     * and are accessed through {@link EncodedHeaders}.
     */
    public static Record decodeCompactly(ByteBuffer source) {
        return readCompactly(source.slice());
    }

    /**
     * Like {@link #decodeCompactly}, but always leaves the headers encoded. This is faster if most are only passed on.
     *
     * @throws InvalidBatchException unless the record is {@linkplain #requireReadable readable}
     */
    public static Record decodeLazily(ByteBuffer source) {
        return decodeWithEncodedHeaders(source.slice(), true);
    }

    /**
     * Returns whether {@link #decodeCompactly} would leave the headers encoded. Returns false if the bytes are not a
     * valid record.
     */
    public static boolean hasManyHeaders(ByteBuffer source) {
        try {
            return source.remaining() > 2 * EAGER_HEADERS_MAX && walk(source.duplicate(), false) > EAGER_HEADERS_MAX;
        } catch (InvalidBatchException e) {
            return false;
        }
    }

    /** Like {@link #decodeCompactly}, but allocates less and leaves {@code in} at an unspecified position. */
    public static Record readCompactly(ByteBuffer in) {
        return read(in, EAGER_HEADERS_MAX);
    }

    private static Record read(ByteBuffer in, int eagerHeadersMax) {
        int start = in.position();
        Optional<ByteBuffer> key = Optional.empty();
        ByteBuffer payload = EMPTY;
        List<Header> headers = List.of();
        long createTimeMillis = NO_CREATE_TIME;
        boolean isNull = false;
        while (in.hasRemaining()) {
            int tag = Varint.get(in);
            switch (tag) {
                case PAYLOAD -> payload = lengthDelimited(in);
                case KEY -> key = Optional.of(lengthDelimited(in));
                case CREATE_TIME -> createTimeMillis = number(in, tag);
                case NULL_PAYLOAD -> isNull = number(in, tag) != 0;
                case HEADER, RAW_HEADER -> {
                    if (headers.size() == eagerHeadersMax) {
                        return decodeWithEncodedHeaders(in.position(start).slice(), false);
                    }
                    headers = headers.isEmpty() ? new ArrayList<>(4) : headers;
                    headers.add(decodeHeader(lengthDelimited(in), tag == RAW_HEADER));
                }
                default -> skip(in, tag);
            }
        }
        return record(key, payload, List.copyOf(headers), createTimeMillis, isNull);
    }

    private static Record record(
            Optional<ByteBuffer> key, ByteBuffer payload, List<Header> headers, long createTimeMillis, boolean isNull) {
        return new Record(
                key,
                payload,
                headers,
                createTimeMillis < 0 ? OptionalLong.empty() : OptionalLong.of(createTimeMillis),
                isNull && !payload.hasRemaining());
    }

    private static Record decodeWithEncodedHeaders(ByteBuffer in, boolean isTextChecked) {
        Optional<ByteBuffer> key = Optional.empty();
        ByteBuffer payload = EMPTY;
        long createTimeMillis = NO_CREATE_TIME;
        boolean isNull = false;
        int[] index = new int[walk(in.duplicate(), isTextChecked) * EncodedHeaders.COLUMNS];
        for (int row = 0; in.hasRemaining(); ) {
            int tag = Varint.get(in);
            switch (tag) {
                case PAYLOAD -> payload = lengthDelimited(in);
                case KEY -> key = Optional.of(lengthDelimited(in));
                case CREATE_TIME -> createTimeMillis = number(in, tag);
                case NULL_PAYLOAD -> isNull = number(in, tag) != 0;
                case HEADER, RAW_HEADER -> {
                    indexHeader(in, index, row, tag == RAW_HEADER);
                    row += EncodedHeaders.COLUMNS;
                }
                default -> skip(in, tag);
            }
        }
        List<Header> headers = index.length == 0 ? List.of() : new EncodedHeaders(in, index);
        return record(key, payload, headers, createTimeMillis, isNull);
    }

    private static void indexHeader(ByteBuffer in, int[] index, int row, boolean isRaw) {
        index[row + EncodedHeaders.ENTRY] = in.position();
        // A header may lack its name or value, which then counts as empty. The index still needs a valid position for
        // both, so default to the start of the header.
        index[row + EncodedHeaders.NAME] = in.position();
        index[row + EncodedHeaders.VALUE] = in.position();
        index[row + EncodedHeaders.VALUE_LENGTH] = isRaw ? EncodedHeaders.NULL_LENGTH : 0;
        int end = length(in) + in.position();
        while (in.position() < end) {
            int tag = Varint.get(in);
            if (tag != ENTRY_NAME && tag != ENTRY_VALUE) {
                skip(in, tag);
                continue;
            }
            int length = length(in);
            index[row + (tag == ENTRY_NAME ? EncodedHeaders.NAME : EncodedHeaders.VALUE)] = in.position();
            boolean isBinary = isRaw && tag == ENTRY_VALUE && !isUtf8(in, in.position() + length);
            index[row + (tag == ENTRY_NAME ? EncodedHeaders.NAME_LENGTH : EncodedHeaders.VALUE_LENGTH)] =
                    isBinary ? -length : length;
            in.position(in.position() + length);
        }
    }

    /**
     * Returns the payload of an encoded record, as a view of {@code source}.
     *
     * @throws InvalidBatchException if the bytes are not a valid record
     */
    public static ByteBuffer payload(ByteBuffer source) {
        ByteBuffer in = source.slice();
        if (in.hasRemaining() && in.get() == PAYLOAD) {
            ByteBuffer payload = lengthDelimited(in);
            if (!in.hasRemaining()) {
                return payload;
            }
        }
        // The fast path above applies only if the payload is the record's only field. Otherwise decode the whole
        // record, because protobuf allows the payload field to occur several times and the last occurrence wins.
        return decodeCompactly(source).payload();
    }

    /**
     * Returns the key of an encoded record, as a view of {@code source}. For several fields or many records, use one
     * {@link RecordReader}.
     *
     * @throws InvalidBatchException if the bytes are not a valid record
     */
    public static Optional<ByteBuffer> key(ByteBuffer source) {
        return Optional.ofNullable(new RecordReader().read(source).key());
    }

    /** Like {@link #key}, but returns the create time, or {@link #NO_CREATE_TIME}. */
    public static long createTimeMillis(ByteBuffer source) {
        return new RecordReader().read(source).createTimeMillis();
    }

    /**
     * Checks that any protobuf parser can read the record: it must be well-formed, and its text must be valid UTF-8.
     *
     * @param in the encoded record, which this method consumes completely
     * @throws InvalidBatchException if the record is invalid. For invalid UTF-8, the message names the header.
     */
    public static void requireReadable(ByteBuffer in) {
        walk(in, true);
    }

    /**
     * Returns the encoded bytes that do not count towards the size limit: dead-letter headers, the tags and lengths
     * of other headers, and the create time. This lets a batch restore a message of the maximum size, or its dead letter.
     *
     * @param source a record that has passed {@link #requirePublishable}
     */
    static int exemptBytes(ByteBuffer source) {
        Record record = decodeCompactly(source);
        int bytes = scalarsSize(record);
        for (Header header : record.headers()) {
            bytes += fieldSize(entrySize(header)) - (isDeadLetterHeader(header) ? 0 : headersSize(List.of(header)));
        }
        return Math.min(bytes, EXEMPT_BYTES_MAX);
    }

    private static boolean isDeadLetterHeader(Header header) {
        return header.name().startsWith(Record.DEAD_LETTER_PREFIX);
    }

    private static long deadLetterHeaders(ByteBuffer source) {
        return decodeCompactly(source).headers().stream()
                .filter(RecordCodec::isDeadLetterHeader)
                .count();
    }

    /**
     * Like {@link #requireReadable}, but also rejects a record with more than {@link #HEADERS_MAX} headers besides
     * those of a dead letter. Adds its create time and its priority to {@code bounds}.
     */
    static void requirePublishable(ByteBuffer in, BoundsCollector bounds) {
        int priority = Priority.DEFAULT;
        int start = in.position();
        int headers = 0;
        long createTimeMillis = NO_CREATE_TIME;
        while (in.hasRemaining()) {
            int tag = Varint.get(in);
            if (isHeader(tag)) {
                int lengthAt = in.position();
                skipHeader(in, tag, true);
                headers++;
                priority = Priority.inHeader(in, lengthAt, priority);
            } else if (tag == CREATE_TIME) {
                createTimeMillis = number(in, tag);
            } else if (tag == HEADER_LIST) {
                throw new InvalidBatchException("header_list is not stored; in a batch, use headers and raw_headers");
            } else {
                skip(in, tag);
            }
        }
        if (headers > HEADERS_MAX
                && (headers > HEADERS_MAX + EXEMPT_HEADERS_MAX
                        || headers
                                > HEADERS_MAX + deadLetterHeaders(in.duplicate().position(start)))) {
            throw new InvalidBatchException(
                    "it has %d headers, at most %d are allowed".formatted(headers, HEADERS_MAX));
        }
        bounds.addCreateTime(createTimeMillis);
        bounds.addPriority(priority);
    }

    /**
     * Limits the memory that decoding a stored record takes. If the record has too many headers, returns a copy with
     * only the last {@link #HEADERS_MAX} headers and an {@link #OMITTED_HEADER}. Otherwise returns the record itself.
     * The last headers are kept because the time to live and the dead-letter headers are appended at the end.
     */
    public static ByteBuffer withBoundedHeaders(ByteBuffer source) {
        // Skip counting the headers if the record is too small to exceed the limit. Each header takes at least two
        // bytes.
        int headers =
                source.remaining() > 2 * DECODED_HEADERS_MAX && isRecord(source) ? walk(source.duplicate(), false) : 0;
        if (headers <= DECODED_HEADERS_MAX) {
            return source;
        }
        int surplus = headers - HEADERS_MAX;
        Record marker =
                new Record(Optional.empty(), EMPTY, List.of(new Header(OMITTED_HEADER, Integer.toString(surplus))));
        ByteBuffer out = ByteBuffer.allocate(sizeOf(marker) + source.remaining());
        encode(marker, out);
        for (ByteBuffer in = source.slice(); in.hasRemaining(); ) {
            int start = in.position();
            int tag = Varint.get(in);
            skip(in, tag);
            if (!isHeader(tag) || surplus-- <= 0) {
                out.put(in.slice(start, in.position() - start));
            }
        }
        return out.flip();
    }

    /** Returns whether {@link #decode} can read these bytes. Invalid UTF-8 in a header does not prevent decoding. */
    public static boolean isRecord(ByteBuffer source) {
        try {
            walk(source.duplicate(), false);
            return true;
        } catch (InvalidBatchException e) {
            return false;
        }
    }

    /** Validates the structure of a record without decoding it, and returns its number of headers. */
    private static int walk(ByteBuffer in, boolean isTextChecked) {
        int headers = 0;
        while (in.hasRemaining()) {
            int tag = Varint.get(in);
            if (isHeader(tag)) {
                skipHeader(in, tag, isTextChecked);
                headers++;
            } else if (tag == HEADER_LIST && isTextChecked) {
                skipHeader(in, RAW_HEADER, true);
            } else {
                skip(in, tag);
            }
        }
        return headers;
    }

    static boolean isHeader(int tag) {
        return tag == HEADER || tag == RAW_HEADER;
    }

    /** Validates the header that follows this tag, and advances {@code in} past it. */
    static void skipHeader(ByteBuffer in, int tag, boolean isTextChecked) {
        int end = in.limit();
        int length = length(in);
        walkHeader(in.limit(in.position() + length), tag == RAW_HEADER, isTextChecked);
        in.limit(end);
    }

    private static void walkHeader(ByteBuffer in, boolean isRaw, boolean isTextChecked) {
        int start = in.position();
        while (in.hasRemaining()) {
            int tag = Varint.get(in);
            if (tag != ENTRY_NAME && tag != ENTRY_VALUE) {
                skip(in, tag);
                continue;
            }
            int length = length(in);
            int next = in.position() + length;
            if (isTextChecked && (tag == ENTRY_NAME || !isRaw) && !isUtf8(in, next)) {
                throw new InvalidBatchException("the %s of header '%s' is not UTF-8"
                        .formatted(
                                tag == ENTRY_NAME ? "name" : "value",
                                decodeHeader(in.position(start), isRaw).name()));
            }
            in.position(next);
        }
    }

    static boolean isUtf8(ByteBuffer bytes) {
        return isUtf8(bytes, bytes.limit());
    }

    private static boolean isUtf8(ByteBuffer in, int end) {
        int length = end - in.position();
        ByteBuffer heap = in.hasArray() ? in : Slices.detach(in.slice(in.position(), length), 0);
        return Utf8.isValid(heap.array(), heap.arrayOffset() + heap.position(), length);
    }

    private static Header decodeHeader(ByteBuffer in, boolean isRaw) {
        String name = "";
        ByteBuffer value = null;
        while (in.hasRemaining()) {
            int tag = Varint.get(in);
            switch (tag) {
                case ENTRY_NAME -> name = utf8(lengthDelimited(in));
                case ENTRY_VALUE -> value = lengthDelimited(in);
                default -> skip(in, tag);
            }
        }
        return isRaw ? Header.of(name, value) : new Header(name, value == null ? "" : utf8(value));
    }

    static int headersSize(List<Header> headers) {
        int size = 0;
        for (Header header : headers) {
            size += utf8Size(header.name()) + header.valueBytes();
        }
        return size;
    }

    /** Returns the content of a length-delimited field, and advances {@code in} past it. */
    static ByteBuffer lengthDelimited(ByteBuffer in) {
        int length = length(in);
        ByteBuffer content = in.slice(in.position(), length);
        in.position(in.position() + length);
        return content;
    }

    /** Reads the length prefix of a length-delimited field, and checks that the field fits within the buffer. */
    static int length(ByteBuffer in) {
        int length = Varint.get(in);
        if (length < 0 || length > in.remaining()) {
            throw malformed("a field's length %d goes past its end".formatted(length));
        }
        return length;
    }

    /** Reads the value of a varint field. */
    static long number(ByteBuffer in, int tag) {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE && in.hasRemaining(); shift += 7) {
            byte next = in.get();
            value |= (next & 0x7FL) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw malformed("tag %d cannot be read".formatted(tag));
    }

    static void skip(ByteBuffer in, int tag) {
        int bytes = switch (tag & 7) {
            case 1 -> 8;
            case 5 -> 4;
            case 2 -> length(in);
            case 0 -> {
                int length = 1;
                while (length <= in.remaining() && in.get(in.position() + length - 1) < 0) {
                    length++;
                }
                yield length <= VARINT_BYTES_MAX ? length : Integer.MAX_VALUE;
            }
            default -> Integer.MAX_VALUE;
        };
        // A tag below 8 would have field number 0, which protobuf does not allow.
        if (tag < 1 << 3 || bytes > in.remaining()) {
            throw malformed("tag %d cannot be read".formatted(tag));
        }
        in.position(in.position() + bytes);
    }

    private static InvalidBatchException malformed(String what) {
        return new InvalidBatchException("not an encoded mq.Record: " + what);
    }

    static int fieldSize(int contentSize) {
        return 1 + Varint.sizeOf(contentSize) + contentSize;
    }

    private static int entrySize(Header header) {
        return fieldSize(utf8Size(header.name())) + (header.isNull() ? 0 : fieldSize(header.valueBytes()));
    }

    static void putBytes(ByteBuffer target, int tag, ByteBuffer content) {
        Varint.put(target, tag);
        Varint.put(target, content.remaining());
        Slices.put(target, content);
    }

    private static void putString(ByteBuffer target, int tag, String content) {
        byte[] bytes = content.getBytes(StandardCharsets.UTF_8);
        Varint.put(target, tag);
        Varint.put(target, bytes.length);
        target.put(bytes);
    }

    static String utf8(ByteBuffer bytes) {
        return utf8(bytes, bytes.position(), bytes.remaining());
    }

    static String utf8(ByteBuffer bytes, int position, int length) {
        byte[] text = new byte[length];
        bytes.get(position, text);
        return new String(text, StandardCharsets.UTF_8);
    }

    /**
     * Returns the length of {@code text.getBytes(UTF_8)} without encoding the text. An unpaired surrogate counts as one
     * byte, because it is encoded as '?'.
     */
    static int utf8Size(String text) {
        int size = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < 0x80) {
                size += 1;
            } else if (c < 0x800) {
                size += 2;
            } else if (!Character.isSurrogate(c)) {
                size += 3;
            } else if (Character.isHighSurrogate(c)
                    && i + 1 < text.length()
                    && Character.isLowSurrogate(text.charAt(i + 1))) {
                size += 4;
                i++;
            } else {
                size += 1;
            }
        }
        return size;
    }
}
