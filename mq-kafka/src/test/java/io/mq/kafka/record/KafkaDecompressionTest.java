package io.mq.kafka.record;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.luben.zstd.Zstd;
import io.mq.batch.InvalidBatchException;
import io.mq.batch.KafkaCodec;
import io.mq.batch.KafkaDecompression;
import io.mq.batch.KafkaRecordReader;
import io.mq.batch.RegionBuffers;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import net.jpountz.lz4.LZ4FrameOutputStream;
import net.jpountz.lz4.LZ4FrameOutputStream.BLOCKSIZE;
import net.jpountz.lz4.LZ4FrameOutputStream.FLG.Bits;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.xerial.snappy.SnappyError;

/** Compares mq's decompression with that of Kafka's client, which has to read whatever mq accepts. */
class KafkaDecompressionTest {

    private final RegionBuffers buffers = new RegionBuffers();
    private final BufferSupplier kafkasBuffers = BufferSupplier.create();
    private final Random random = new Random(1);

    @ParameterizedTest
    @EnumSource
    void limitIsExactAlsoBeyondTheThreadsBuffer(KafkaCodec codec) throws IOException {
        for (int size : new int[] {1, 1 << 20, 2_200_000}) {
            byte[] content = content(size);
            ByteBuffer compressed = ByteBuffer.wrap(compress(codec, content));

            assertThat(KafkaDecompression.of(codec, compressed, size, buffers)).contains(ByteBuffer.wrap(content));
            assertThat(KafkaDecompression.of(codec, compressed, size - 1, buffers))
                    .isEmpty();
        }
    }

    /** Kafka's stream for Snappy allocates whatever damaged data claims. */
    @ParameterizedTest
    @EnumSource(names = {"GZIP", "LZ4", "ZSTD"})
    void damagedDataIsAcceptedExactlyIfKafkaReadsIt(KafkaCodec codec) throws IOException {
        for (int round = 0; round < 30; round++) {
            byte[] intact = compress(codec, content(1 + random.nextInt(80)));
            for (int at = 0; at < intact.length; at++) {
                byte[] flipped = intact.clone();
                flipped[at] ^= (byte) (1 << random.nextInt(8));
                for (byte[] damaged :
                        new byte[][] {flipped, Arrays.copyOf(intact, at), Arrays.copyOf(intact, intact.length + at)}) {
                    assertThat(byMq(codec, damaged))
                            .as("round %d, byte %d", round, at)
                            .isEqualTo(byKafka(codec, damaged));
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"GZIP", "SNAPPY", "LZ4"})
    void onlyASingleExactFrameIsForwarded(KafkaCodec codec) throws IOException {
        // One record without key, value and headers.
        byte[] record = {12, 0, 0, 0, 1, 1, 0};
        for (int round = 0; round < 20; round++) {
            byte[] exact = compress(codec, record);
            byte[] empty = compress(codec, new byte[0]);
            assertThat(isForwarded(codec, ByteBuffer.wrap(exact))).isTrue();
            assertThat(isForwarded(
                            codec,
                            ByteBuffer.allocate(exact.length + empty.length)
                                    .put(exact)
                                    .put(empty)
                                    .flip()))
                    .isFalse();
            boolean hasContentChecksum = codec == KafkaCodec.LZ4 && (exact[4] & 4) != 0;
            if (hasContentChecksum) {
                exact[exact.length - 1] ^= 1;
                assertThat(isForwarded(codec, ByteBuffer.wrap(exact))).isFalse();
            }
        }
    }

    private boolean isForwarded(KafkaCodec codec, ByteBuffer compressed) {
        ByteBuffer records =
                KafkaDecompression.of(codec, compressed, 100, buffers).orElseThrow();
        KafkaRecordReader reader = new KafkaRecordReader(records, 1000, true, new RegionBuffers());
        reader.next();
        return reader.buildVerbatim(codec, compressed).isForwardable();
    }

    /** Readers skip a malformed batch, so this would lose acknowledged records. */
    @Test
    void snappyIsReadWithoutItsNativeLibrary() throws Exception {
        URL[] jars = Stream.of(KafkaCodec.class, SnappyError.class, Zstd.class, Bits.class)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .toArray(URL[]::new);
        byte[] content = content(10);
        ByteBuffer compressed = ByteBuffer.wrap(compress(KafkaCodec.SNAPPY, content));
        try (URLClassLoader withoutLibraries = new URLClassLoader(jars, ClassLoader.getPlatformClassLoader()) {
            @Override
            public URL getResource(String name) {
                return null;
            }
        }) {
            Class<?> codec = withoutLibraries.loadClass(KafkaCodec.class.getName());
            Object snappy = codec.getField("SNAPPY").get(null);
            Object scratch = withoutLibraries
                    .loadClass(RegionBuffers.class.getName())
                    .getConstructor()
                    .newInstance();
            Method of = withoutLibraries
                    .loadClass(KafkaDecompression.class.getName())
                    .getMethod("of", codec, ByteBuffer.class, int.class, scratch.getClass());

            assertThat(of.invoke(null, snappy, compressed, 10, scratch))
                    .isEqualTo(Optional.of(ByteBuffer.wrap(content)));
        }
    }

    /** Returns noise followed by zeros, so that only some blocks shrink. */
    private byte[] content(int size) {
        byte[] noise = new byte[random.nextInt(size)];
        random.nextBytes(noise);
        return Arrays.copyOf(noise, size);
    }

    private byte[] compress(KafkaCodec codec, byte[] content) throws IOException {
        ByteBufferOutputStream compressed = new ByteBufferOutputStream(content.length);
        Bits[] options = Stream.of(
                        Bits.BLOCK_INDEPENDENCE, Bits.BLOCK_CHECKSUM, Bits.CONTENT_SIZE, Bits.CONTENT_CHECKSUM)
                .filter(option -> option == Bits.BLOCK_INDEPENDENCE || random.nextBoolean())
                .toArray(Bits[]::new);
        try (OutputStream out = codec == KafkaCodec.LZ4
                ? new LZ4FrameOutputStream(compressed, BLOCKSIZE.valueOf(random.nextInt(4, 7)), content.length, options)
                : kafkas(codec).wrapForOutput(compressed, RecordBatch.MAGIC_VALUE_V2)) {
            out.write(content);
        }
        return Utils.toArray(compressed.buffer().flip());
    }

    private static Compression kafkas(KafkaCodec codec) {
        return Compression.of(CompressionType.forId(codec.id())).build();
    }

    private Optional<ByteBuffer> byMq(KafkaCodec codec, byte[] compressed) {
        try {
            return KafkaDecompression.of(codec, ByteBuffer.wrap(compressed), 8 << 20, buffers);
        } catch (InvalidBatchException e) {
            return Optional.empty();
        }
    }

    private Optional<ByteBuffer> byKafka(KafkaCodec codec, byte[] compressed) {
        try (InputStream in =
                kafkas(codec).wrapForInput(ByteBuffer.wrap(compressed), RecordBatch.MAGIC_VALUE_V2, kafkasBuffers)) {
            return Optional.of(ByteBuffer.wrap(in.readAllBytes()));
        } catch (IOException | RuntimeException e) {
            return Optional.empty();
        }
    }
}
