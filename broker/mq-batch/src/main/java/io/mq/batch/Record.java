package io.mq.batch;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The content of one message, as the producer sent it.
 *
 * @param key selects the partition; messages with equal keys stay in order. An empty key differs from no key.
 * @param payload the message body
 * @param headers the headers, in the order in which the producer added them
 */
@SuppressWarnings("JavaLangClash") // The name clashes with java.lang.Record, but is released API.
public record Record(Optional<ByteBuffer> key, ByteBuffer payload, List<Header> headers) {

    /**
     * The estimated heap overhead of one decoded header. The estimate covers two sets of objects: those in this record,
     * and those in the response that delivers the record.
     */
    private static final int HEADER_HEAP_BYTES = 128;

    /**
     * Memory accounting ignores the heap overhead of a message's first 16 headers. The server also limits the number of
     * messages in memory, and those limits already allow for 16 headers per message.
     */
    private static final int UNCOUNTED_HEADERS = 16;

    /** The name of the header that holds a message's time to live, in milliseconds. */
    public static final String TTL_HEADER = "mq.ttl";

    /** The header that holds the time at which a message expires, in milliseconds since the Unix epoch. */
    public static final String EXPIRES_HEADER = "mq.expires";

    /** The prefix of the headers that the broker adds to a dead letter. */
    public static final String DEAD_LETTER_PREFIX = "mq.dead.";

    /** A message header: a name and a text value. */
    public record Header(String name, String value) {}

    /** Returns the total size of the key, payload and headers. The message size limit applies to this value. */
    public int sizeInBytes() {
        return key.map(ByteBuffer::remaining).orElse(0) + payload.remaining() + headerBytes();
    }

    /** Returns the total size of all header names and values, in UTF-8 bytes. */
    public int headerBytes() {
        return headers instanceof EncodedHeaders encoded ? encoded.textBytes() : RecordCodec.headersSize(headers);
    }

    /**
     * Returns the estimated heap size of the header objects, excluding their text. The first 16 headers are not
     * counted, so the result is 0 for most records.
     */
    public int headerOverheadBytes() {
        return Math.max(0, headers.size() - UNCOUNTED_HEADERS) * HEADER_HEAP_BYTES;
    }

    /** Returns the record's size plus its {@linkplain #headerOverheadBytes header overhead}. */
    public int heapBytes() {
        return sizeInBytes() + headerOverheadBytes();
    }

    /** Returns the value of the last header with this name, or null if there is none. */
    public String lastHeaderValue(String name) {
        if (headers instanceof EncodedHeaders encoded) {
            return encoded.lastValue(name);
        }
        String value = null;
        for (Header header : headers) {
            if (header.name().equals(name)) {
                value = header.value();
            }
        }
        return value;
    }

    boolean hasTtl() {
        for (int i = 0; i < headers.size(); i++) {
            String name = headers.get(i).name();
            if (name.equals(TTL_HEADER) || name.equals(EXPIRES_HEADER)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns a copy of this record with the given headers added. They replace existing headers with the same names.
     */
    public Record with(List<Header> more) {
        Set<String> names = more.stream().map(Header::name).collect(Collectors.toSet());
        List<Header> kept = without(header -> names.contains(header.name())).headers();
        return new Record(
                key,
                payload,
                kept instanceof EncodedHeaders encoded
                        ? encoded.followedBy(more)
                        : Stream.concat(kept.stream(), more.stream()).toList());
    }

    /** Returns a copy of this record without the headers that match the predicate. */
    public Record without(Predicate<Header> isRemoved) {
        return new Record(
                key,
                payload,
                headers instanceof EncodedHeaders encoded
                        ? encoded.without(isRemoved)
                        : headers.stream().filter(isRemoved.negate()).toList());
    }
}
