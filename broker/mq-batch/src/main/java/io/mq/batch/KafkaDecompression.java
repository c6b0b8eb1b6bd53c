package io.mq.batch;

import com.github.luben.zstd.RecyclingBufferPool;
import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.xxhash.XXHash32;
import net.jpountz.xxhash.XXHashFactory;
import org.xerial.snappy.Snappy;
import org.xerial.snappy.SnappyCodec;
import org.xerial.snappy.SnappyInputStream;

/**
 * Decompresses the records of a Kafka batch, without trusting any size that the data claims. It accepts what Kafka's Java
 * client accepts, because consumers may get the same bytes. Only the server has the Snappy library that this class needs.
 */
@SuppressWarnings("ByteBufferBackingArray") // The array offset is added.
public final class KafkaDecompression {

    private static final ByteBuffer SNAPPY_MAGIC = ByteBuffer.wrap(SnappyCodec.getMagicHeader());
    private static final int GZIP_BUFFER_BYTES = 8 << 10;

    private static final int LZ4_MAGIC = 0x184D2204;

    /** The flags of a frame of version 1 with independent blocks. The next three flags are optional. */
    private static final int LZ4_REQUIRED_FLAGS = 0x60;

    private static final int LZ4_BLOCK_CHECKSUMS = 0x10;
    private static final int LZ4_CONTENT_SIZE = 0x08;
    private static final int LZ4_CONTENT_CHECKSUM = 0x04;

    /** LZ4 refuses a match near the end of its target, so a block that was accepted once could fail in a tighter one. */
    private static final int SPARE_BYTES = 128;

    private static final XXHash32 LZ4_HASH = XXHashFactory.safeInstance().hash32();

    private final int bytesMax;
    private byte[] out;
    private int size;

    private KafkaDecompression(byte[] out, int bytesMax) {
        this.out = out;
        this.bytesMax = bytesMax;
    }

    /**
     * Returns the records, or empty if they have more than {@code bytesMax} bytes.
     *
     * @param compressed a heap buffer
     * @param buffers holds the result, unless it is large
     * @throws InvalidBatchException if the data is corrupt
     */
    public static Optional<ByteBuffer> of(
            KafkaCodec codec, ByteBuffer compressed, int bytesMax, RegionBuffers buffers) {
        return codec == KafkaCodec.NONE
                ? Optional.of(compressed).filter(records -> records.remaining() <= bytesMax)
                : of(codec, compressed, bytesMax, buffers.get(RegionBuffers.KEPT_BYTES_MAX));
    }

    /** Decompresses records whose size an earlier call has found, into a new buffer. */
    static ByteBuffer ofSize(KafkaCodec codec, ByteBuffer compressed, int bytes) {
        return of(codec, compressed, bytes, new byte[bytes + SPARE_BYTES])
                .orElseThrow(() -> new InvalidBatchException(
                        "records: expected %d bytes after decompression, found more".formatted(bytes)));
    }

    /**
     * Returns whether data that {@link #of} has accepted is a single, exact frame. Unlike Java's client, librdkafka stops
     * after the first member of a gzip stream, and checks the whole LZ4 frame.
     */
    static boolean isReadByAllClients(KafkaCodec codec, ByteBuffer compressed, ByteBuffer records) {
        ByteBuffer in = compressed.slice();
        return switch (codec) {
            case NONE, ZSTD -> true;
            case GZIP -> in.order(ByteOrder.LITTLE_ENDIAN).getInt(in.limit() - Integer.BYTES) == records.remaining();
            case SNAPPY -> !hasSnappyHeader(in) || isSingleSnappyStream(in);
            case LZ4 -> isExactLz4Frame(in.order(ByteOrder.LITTLE_ENDIAN), records);
        };
    }

    private static boolean isSingleSnappyStream(ByteBuffer in) {
        in.position(SnappyCodec.headerSize());
        while (in.hasRemaining() && !hasSnappyHeader(in)) {
            var _ = take(in, in.getInt());
        }
        return !in.hasRemaining();
    }

    private static boolean isExactLz4Frame(ByteBuffer in, ByteBuffer records) {
        int flags = in.position(Integer.BYTES).getShort();
        if ((flags & LZ4_CONTENT_SIZE) != 0 && in.getLong() != records.remaining()) {
            return false;
        }
        var _ = in.get(); // The header's checksum.
        int checksumBytes = (flags & LZ4_BLOCK_CHECKSUMS) == 0 ? 0 : Integer.BYTES;
        int prefix = in.getInt();
        for (; (prefix & Integer.MAX_VALUE) != 0; prefix = in.getInt()) {
            var _ = take(in, (prefix & Integer.MAX_VALUE) + checksumBytes);
        }
        return prefix == 0
                && ((flags & LZ4_CONTENT_CHECKSUM) == 0 || in.getInt() == LZ4_HASH.hash(records.duplicate(), 0))
                && !in.hasRemaining();
    }

    /** @param target is replaced by a larger array unless it has a byte to spare */
    private static Optional<ByteBuffer> of(KafkaCodec codec, ByteBuffer compressed, int bytesMax, byte[] target) {
        try {
            return new KafkaDecompression(target, bytesMax).read(codec, compressed.slice());
        } catch (IOException | LZ4Exception | BufferUnderflowException | IndexOutOfBoundsException e) {
            // A SnappyError means that memory is missing, for which no reader may skip a batch.
            throw new InvalidBatchException("the records cannot be decompressed from %s: %s".formatted(codec, e));
        }
    }

    private Optional<ByteBuffer> read(KafkaCodec codec, ByteBuffer in) throws IOException {
        InputStream stream = new ByteArrayInputStream(in.array(), in.arrayOffset(), in.remaining());
        boolean isComplete = switch (codec) {
            case NONE -> tryRead(stream);
            case GZIP -> tryRead(new GZIPInputStream(stream, GZIP_BUFFER_BYTES));
            case SNAPPY -> claimedSnappyBytes(in) <= bytesMax && tryRead(new SnappyInputStream(stream));
            case LZ4 -> tryReadLz4Frame(in.order(ByteOrder.LITTLE_ENDIAN));
            case ZSTD -> tryRead(new ZstdInputStreamNoFinalizer(stream, RecyclingBufferPool.INSTANCE));
        };
        return isComplete && size <= bytesMax ? Optional.of(ByteBuffer.wrap(out).slice(0, size)) : Optional.empty();
    }

    private boolean tryRead(InputStream in) throws IOException {
        try (in) {
            do {
                size += in.readNBytes(out, size, out.length - size);
            } while (size == out.length && tryGrow());
            return size < out.length;
        }
    }

    private boolean tryGrow() {
        if (out.length > bytesMax) {
            return false;
        }
        out = Arrays.copyOf(out, (int) Math.min(2L * out.length + 1, bytesMax + 1L));
        return true;
    }

    /** Follows the LZ4 Frame Format Description. The library's stream would allocate up to 8 MiB for each frame. */
    private boolean tryReadLz4Frame(ByteBuffer in) throws IOException {
        require(in.getInt() == LZ4_MAGIC, "it is no LZ4 frame");
        int flags = in.get();
        int blockSizeCode = in.get();
        require(
                (flags & ~(LZ4_BLOCK_CHECKSUMS | LZ4_CONTENT_SIZE | LZ4_CONTENT_CHECKSUM)) == LZ4_REQUIRED_FLAGS
                        && (blockSizeCode & ~0x30) == 0x40,
                "expected a frame of version 1 with independent blocks and no dictionary");
        int blockBytesMax = 1 << (8 + 2 * (blockSizeCode >> 4));
        var _ = take(in, (flags & LZ4_CONTENT_SIZE) == 0 ? 0 : Long.BYTES);
        int hash = LZ4_HASH.hash(in, Integer.BYTES, in.position() - Integer.BYTES, 0);
        require(in.get() == (byte) (hash >> 8), "the header's checksum is wrong");
        // The highest bit of a block's size marks it as uncompressed.
        for (int prefix = in.getInt(); (prefix & Integer.MAX_VALUE) != 0; prefix = in.getInt()) {
            ByteBuffer block = take(in, prefix & Integer.MAX_VALUE);
            require(block.limit() <= blockBytesMax, "a block is larger than the header allows");
            require(
                    (flags & LZ4_BLOCK_CHECKSUMS) == 0 || in.getInt() == LZ4_HASH.hash(block, 0, block.limit(), 0),
                    "a block's checksum is wrong");
            if (!(prefix < 0 ? read(KafkaCodec.NONE, block).isPresent() : tryReadLz4Block(block, blockBytesMax))) {
                return false;
            }
        }
        require((flags & LZ4_CONTENT_CHECKSUM) == 0 || in.remaining() >= Integer.BYTES, "the frame is cut short");
        return true;
    }

    private boolean tryReadLz4Block(ByteBuffer block, int blockBytesMax) {
        do {
            int room = Math.min(blockBytesMax, out.length - size);
            try {
                size += Compression.Lz4.FACTORY
                        .safeDecompressor()
                        .decompress(block.array(), block.arrayOffset(), block.limit(), out, size, room);
                return true;
            } catch (LZ4Exception e) {
                // The library does not tell corrupt data from a lack of room.
                if (room == blockBytesMax) {
                    throw e;
                }
            }
        } while (tryGrow());
        return false;
    }

    private static ByteBuffer take(ByteBuffer in, int bytes) {
        ByteBuffer taken = in.slice(in.position(), bytes);
        in.position(in.position() + bytes);
        return taken;
    }

    private static void require(boolean condition, String complaint) throws IOException {
        if (!condition) {
            throw new IOException(complaint);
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

    private static long claimedBytes(ByteBuffer in, int blockBytes) throws IOException {
        if (blockBytes <= 0 || blockBytes > in.remaining()) {
            throw new IOException("a block claims %d bytes, but %d remain".formatted(blockBytes, in.remaining()));
        }
        int claimed = Snappy.uncompressedLength(in.array(), in.arrayOffset() + in.position(), blockBytes);
        in.position(in.position() + blockBytes);
        return Integer.toUnsignedLong(claimed);
    }
}
