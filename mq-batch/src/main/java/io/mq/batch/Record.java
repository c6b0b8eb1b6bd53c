package io.mq.batch;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One message as a producer gave it.
 *
 * @param key chooses the partition and keeps order among equals; empty is another key than none
 * @param headers in the order in which the producer gave them
 */
public record Record(Optional<ByteBuffer> key, ByteBuffer payload, List<Header> headers) {

    /** The objects of one decoded header, here and in an answer. */
    private static final int HEADER_HEAP_BYTES = 128;

    /** The bounds on the number of messages cover so many headers each. */
    private static final int HEADERS_USUAL = 16;

    /** The header that holds a message's own time to live, in milliseconds. */
    public static final String TTL_HEADER = "mq.ttl";

    public record Header(String name, String value) {}

    /** What the size limit of a message counts: key, payload and headers. */
    public int sizeInBytes() {
        return key.map(ByteBuffer::remaining).orElse(0) + payload.remaining() + headerBytes();
    }

    /** Names and values of all headers, in UTF-8. */
    public int headerBytes() {
        return headers instanceof EncodedHeaders encoded ? encoded.textBytes() : RecordCodec.headersSize(headers);
    }

    /** What an unusual number of headers takes of the heap beyond their text; 0 for most records. */
    public int headerOverheadBytes() {
        return Math.max(0, headers.size() - HEADERS_USUAL) * HEADER_HEAP_BYTES;
    }

    /** Its size and its {@linkplain #headerOverheadBytes overhead}. */
    public int heapBytes() {
        return sizeInBytes() + headerOverheadBytes();
    }

    /** The value of the last header of this name, or null. */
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
            if (headers.get(i).name().equals(TTL_HEADER)) {
                return true;
            }
        }
        return false;
    }

    /** This record with more headers, in the place of those that have their names. */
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

    /** This record without some of its headers. */
    public Record without(Predicate<Header> isRemoved) {
        return new Record(
                key,
                payload,
                headers instanceof EncodedHeaders encoded
                        ? encoded.without(isRemoved)
                        : headers.stream().filter(isRemoved.negate()).toList());
    }
}
