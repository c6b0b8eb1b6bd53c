package io.mq.kafka.transport;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;

/**
 * Shortens a Produce request that exceeds the limit while it arrives, so that it can be answered. If the connection
 * were closed instead, the client would resend the request until its timeout, and hold back all later records.
 *
 * <p>Of a batch that does not fit, only the header remains, which has its producer and sequence number. The other
 * batches stay whole, because Kafka's Java producer puts those of several partitions into one request.
 *
 * <p>Kafka's parser needs a whole request, so this class follows the layout itself. Each step names the one that runs
 * when its bytes have arrived.
 *
 * <pre>
 * request    api key, version, correlation id, client id, tags, transactional id, acks, timeout, [topic], tags
 * topic      name, [partition], tags
 * partition  index, records, tags
 * </pre>
 *
 * <p>Confined to the connection's event loop.
 */
final class OversizedProduce {

    /** The room that records leave for names and batch headers. It suffices for over 10,000 partitions. */
    private static final int STRUCTURE_BYTES = 1 << 20;

    private static final int VARINT_BYTES_MAX = 5;

    /** Bounds the work on the event loop. The parser refuses a request with that many fields anyway. */
    private static final int STEPS_MAX = VARINT_BYTES_MAX * RequestReader.FIELDS_MAX;

    private final int size;
    private final ByteBuffer kept;
    private int unreadBytes;
    private int steps;

    /** Whether lengths are varints, and structures end with tagged fields. */
    private boolean isFlexible;

    private int bytesToKeep;
    private int bytesToSkip;

    /** Null when the request has ended. */
    private Runnable next;

    /** @param kept receives the shortened request, and already has its API key */
    OversizedProduce(int size, ByteBuffer kept) {
        this.size = size;
        this.kept = kept;
        this.unreadBytes = size - kept.position();
        keep(Short.BYTES, this::header);
    }

    boolean isComplete() {
        return next == null;
    }

    int receivedBytes() {
        return size - unreadBytes;
    }

    /**
     * Consumes the source up to the end of the request.
     *
     * @throws InvalidRequestException if the request is malformed, or too large even without its records
     */
    void read(ByteBuf source) {
        while (next != null) {
            int copied = Math.min(bytesToKeep, source.readableBytes());
            source.readBytes(kept.array(), kept.arrayOffset() + kept.position(), copied);
            kept.position(kept.position() + copied);
            bytesToKeep -= copied;
            int skipped = Math.min(bytesToSkip, source.readableBytes());
            source.skipBytes(skipped);
            bytesToSkip -= skipped;
            unreadBytes -= copied + skipped;
            if (bytesToKeep > 0 || bytesToSkip > 0) {
                return;
            }
            next.run();
        }
    }

    private void header() {
        isFlexible = ApiKeys.PRODUCE.requestHeaderVersion(lastShort()) >= 2;
        // The length of the client id is never a varint.
        keep(Integer.BYTES + Short.BYTES, () -> keep(Math.max(0, lastShort()), () -> tags(this::body)));
    }

    private void body() {
        string(() -> keep(Short.BYTES + Integer.BYTES, () -> array(this::topic, () -> tags(this::end))));
    }

    private void topic(Runnable then) {
        string(() -> array(this::partition, () -> tags(then)));
    }

    private void partition(Runnable then) {
        keep(Integer.BYTES, () -> records(() -> tags(then)));
    }

    private void records(Runnable then) {
        int start = kept.position();
        int headerBytes = DefaultRecordBatch.RECORD_BATCH_OVERHEAD;
        length(Integer.BYTES, bytes -> {
            if (bytes <= Math.max(headerBytes, kept.remaining() - STRUCTURE_BYTES)) {
                keep(bytes, then);
                return;
            }
            kept.position(start);
            if (isFlexible) {
                new ByteBufferAccessor(kept).writeUnsignedVarint(headerBytes + 1);
            } else {
                kept.putInt(headerBytes);
            }
            expect(headerBytes, bytes - headerBytes, then);
        });
    }

    private void end() {
        require(unreadBytes == 0);
        next = null;
    }

    private void string(Runnable then) {
        length(Short.BYTES, bytes -> keep(bytes, then));
    }

    private void array(Consumer<Runnable> element, Runnable then) {
        length(Integer.BYTES, count -> repeat(count, element, then));
    }

    private void tags(Runnable then) {
        if (isFlexible) {
            varint(count -> repeat(count, done -> varint(tag -> varint(bytes -> keep(bytes, done))), then));
        } else {
            then.run();
        }
    }

    private static void repeat(int count, Consumer<Runnable> element, Runnable then) {
        if (count <= 0) {
            then.run();
        } else {
            element.accept(() -> repeat(count - 1, element, then));
        }
    }

    /** Passes on 0 for a null value. */
    private void length(int fixedBytes, IntConsumer then) {
        if (isFlexible) {
            varint(value -> then.accept(Math.max(0, value - 1)));
        } else {
            keep(fixedBytes, () -> then.accept(Math.max(0, fixedBytes == Short.BYTES ? lastShort() : lastInt())));
        }
    }

    private void varint(IntConsumer then) {
        varintFrom(kept.position(), then);
    }

    private void varintFrom(int start, IntConsumer then) {
        require(kept.position() - start < VARINT_BYTES_MAX);
        keep(1, () -> {
            if (kept.get(kept.position() - 1) < 0) {
                varintFrom(start, then);
            } else {
                then.accept(new ByteBufferAccessor(kept.slice(start, kept.position() - start)).readUnsignedVarint());
            }
        });
    }

    private short lastShort() {
        return kept.getShort(kept.position() - Short.BYTES);
    }

    private int lastInt() {
        return kept.getInt(kept.position() - Integer.BYTES);
    }

    private void keep(int bytes, Runnable then) {
        expect(bytes, 0, then);
    }

    private void expect(int toKeep, int toSkip, Runnable then) {
        require(toKeep >= 0 && toKeep <= kept.remaining() && toKeep + toSkip <= unreadBytes);
        require(++steps <= STEPS_MAX);
        bytesToKeep = toKeep;
        bytesToSkip = toSkip;
        next = then;
    }

    private void require(boolean condition) {
        if (!condition) {
            throw new OversizedRequestException(size, kept.capacity());
        }
    }
}
