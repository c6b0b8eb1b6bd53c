package io.mq.kafka.record;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.xerial.snappy.Snappy;
import org.xerial.snappy.SnappyCodec;

/** Decompresses the records of a Kafka batch, without trusting any size that the data claims. */
final class Decompression {

    private static final ByteBuffer SNAPPY_MAGIC = ByteBuffer.wrap(SnappyCodec.getMagicHeader());

    /** The codecs' block buffers, which would otherwise be larger garbage than a typical batch. */
    private static final ThreadLocal<BufferSupplier> BUFFERS = ThreadLocal.withInitial(BufferSupplier::create);

    private Decompression() {}

    /**
     * Returns the records, or empty if they have more than {@code bytesMax} bytes.
     *
     * @param compressed a heap buffer
     * @throws InvalidRecordException if the data is corrupt
     */
    static Optional<ByteBuffer> of(CompressionType codec, ByteBuffer compressed, int bytesMax) {
        try {
            if (codec == CompressionType.SNAPPY && claimedSnappyBytes(compressed.slice()) > bytesMax) {
                return Optional.empty();
            }
            ByteBuffer records = codec == CompressionType.NONE ? compressed : read(codec, compressed, bytesMax + 1);
            return records.remaining() > bytesMax ? Optional.empty() : Optional.of(records);
        } catch (IOException | KafkaException e) {
            throw new InvalidRecordException("the records cannot be decompressed from %s: %s".formatted(codec, e), e);
        }
    }

    private static ByteBuffer read(CompressionType codec, ByteBuffer compressed, int bytesMax) throws IOException {
        try (InputStream in =
                Compression.of(codec).build().wrapForInput(compressed, RecordBatch.MAGIC_VALUE_V2, BUFFERS.get())) {
            return ByteBuffer.wrap(in.readNBytes(bytesMax));
        }
    }

    /**
     * Adds up the sizes that Snappy's blocks claim, because its stream allocates them unchecked. Java clients send a
     * header and blocks with length prefixes, and librdkafka sends one bare block.
     */
    private static long claimedSnappyBytes(ByteBuffer in) throws IOException {
        if (!hasSnappyHeader(in)) {
            return claimedBytes(in, in.remaining());
        }
        long bytes = 0;
        while (in.hasRemaining()) {
            if (hasSnappyHeader(in)) {
                in.position(in.position() + SnappyCodec.headerSize());
            } else {
                bytes += claimedBytes(in, in.remaining() < Integer.BYTES ? -1 : in.getInt());
            }
        }
        return bytes;
    }

    private static boolean hasSnappyHeader(ByteBuffer in) {
        return in.remaining() >= SnappyCodec.headerSize()
                && in.slice(in.position(), SNAPPY_MAGIC.remaining()).equals(SNAPPY_MAGIC);
    }

    @SuppressWarnings("ByteBufferBackingArray") // The array offset is added.
    private static long claimedBytes(ByteBuffer in, int blockBytes) throws IOException {
        if (blockBytes <= 0 || blockBytes > in.remaining()) {
            throw new IOException("a block claims %d bytes, but %d remain".formatted(blockBytes, in.remaining()));
        }
        int claimed = Snappy.uncompressedLength(in.array(), in.arrayOffset() + in.position(), blockBytes);
        in.position(in.position() + blockBytes);
        return Integer.toUnsignedLong(claimed);
    }
}
