package io.mq.core.search;

import io.mq.batch.EncodedHeaders;
import io.mq.batch.Record;
import io.mq.core.message.Place;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The result of one search or tail request.
 *
 * @param scanned the number of messages that this request examined
 * @param remaining the number of messages that remain to be examined
 * @param unsearched the number of older messages that a tail request left unexamined when it stopped before finding the
 *     requested number of recent matches; otherwise 0
 * @param cursor the cursor for the next request; empty when the search is complete
 * @param warning present if messages may have been removed before they could be examined
 */
public record Findings(
        List<Hit> hits,
        long scanned,
        long remaining,
        long unsearched,
        Optional<String> cursor,
        Missing missing,
        Optional<String> warning) {

    /**
     * The names in the criteria that no examined message had. Empty unless the request examined messages and found none.
     *
     * @param fields the names that were neither a header nor a JSON field
     */
    public record Missing(List<String> headers, List<String> fields) {
        static final Missing NONE = new Missing(List.of(), List.of());
    }

    /** @param payloadBytes the stored size of the payload; the payload in {@code record} may be truncated */
    public record Hit(Place place, Instant appendTime, Record record, int payloadBytes) {

        public boolean isTruncated() {
            return record.payload().remaining() < payloadBytes;
        }

        /** Returns a copy, so that a small record does not keep its whole batch on the heap. */
        Hit detached(int payloadBytesMax) {
            Record kept = new Record(
                    record.key().map(key -> copy(key, key.remaining())),
                    copy(record.payload(), Math.min(payloadBytes, payloadBytesMax)),
                    record.headers() instanceof EncodedHeaders encoded ? encoded.copy() : record.headers(),
                    record.createTimeMillis(),
                    record.isTombstone());
            return new Hit(place, appendTime, kept, payloadBytes);
        }

        private static ByteBuffer copy(ByteBuffer bytes, int length) {
            return ByteBuffer.allocate(length)
                    .put(bytes.slice(bytes.position(), length))
                    .flip();
        }
    }
}
