package io.mq.batch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.luben.zstd.Zstd;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the validation of compressed batches, and that decompression never exceeds the declared size. */
class CompressedBatchValidationTest {

    private static final int MIB = 1 << 20;

    private final RegionBuffers buffers = new RegionBuffers();

    private static Stream<Compression> codecs() {
        return Stream.of(Compression.LZ4, Compression.ZSTD);
    }

    private static Stream<Arguments> damages() {
        return codecs().flatMap(codec -> Stream.of(CompressedDamage.values()).map(d -> Arguments.of(d, codec)));
    }

    private void requireValid(RecordBatch batch) {
        batch.requireValid(MIB, MIB);
        batch.requireValidDecompressed(MIB, buffers);
    }

    private void assertRefusedOnlyWhenDecompressed(RecordBatch wrong, String text) {
        wrong.requireValid(MIB, MIB);
        assertThatThrownBy(() -> wrong.requireValidDecompressed(MIB, buffers))
                .isInstanceOf(InvalidBatchException.class)
                .hasMessageContaining(text);
    }

    @ParameterizedTest
    @EnumSource(Compression.class)
    void batchFromABuilderIsValid(Compression codec) {
        Seeds.forEach(50, random -> {
            BatchBuilder builder = new BatchBuilder(codec);
            for (int i = 1 + random.nextInt(60); i > 0; i--) {
                builder.add(Records.any(random));
            }
            requireValid(builder.build());
        });
    }

    @ParameterizedTest
    @MethodSource("damages")
    void corruptionIsDetectedOnDecompression(CompressedDamage damage, Compression codec) {
        assertRefusedOnlyWhenDecompressed(damage.batch(codec), damage.text(codec));
    }

    @ParameterizedTest
    @MethodSource("codecs")
    void rejectsCompressedDataTruncatedAtAnyByte(Compression codec) {
        byte[] region = CompressedDamage.region("abc", "x".repeat(1000), "def");
        byte[] valid = CompressedDamage.compress(codec, region);
        for (int length = 0; length < valid.length; length++) {
            byte[] cut = Arrays.copyOf(valid, length);
            assertRefusedOnlyWhenDecompressed(CompressedDamage.batch(codec, cut, 3, region.length), "records");
        }
    }

    @ParameterizedTest
    @MethodSource("codecs")
    void rejectsRecordAboveSizeLimit(Compression codec) {
        byte[] region = CompressedDamage.region("a", "x".repeat(98), "x".repeat(99));
        RecordBatch batch = CompressedDamage.batch(codec, CompressedDamage.compress(codec, region), 3, region.length);
        batch.requireValidDecompressed(101, buffers);
        assertThatThrownBy(() -> batch.requireValidDecompressed(100, buffers))
                .isInstanceOf(InvalidBatchException.class)
                .hasMessageContaining("record 2 has 101 bytes, at most 100 are allowed");
    }

    /**
     * A batch must consist of one ZSTD frame. The Java library decompresses concatenated frames, but libraries for
     * other languages may stop after the first.
     */
    @Test
    void secondZstdFrameIsRefused() {
        byte[] first = CompressedDamage.region("abc");
        byte[] second = CompressedDamage.region("def");
        ByteArrayOutputStream both = new ByteArrayOutputStream();
        both.writeBytes(Zstd.compress(first));
        both.writeBytes(Zstd.compress(second));
        RecordBatch twoFrames =
                CompressedDamage.batch(Compression.ZSTD, both.toByteArray(), 2, first.length + second.length);
        assertThat(twoFrames.records()).hasSize(2);
        assertRefusedOnlyWhenDecompressed(twoFrames, "expected one ZSTD frame of %d bytes".formatted(both.size()));
    }

    @ParameterizedTest
    @MethodSource("codecs")
    void decompressionNeverWritesPastDeclaredSize(Compression codec) {
        byte[] bomb = CompressedDamage.compress(codec, CompressedDamage.region("0".repeat(MIB)));
        byte[] target = new byte[2 * MIB];
        Arrays.fill(target, (byte) 7);
        assertThatThrownBy(() -> codec.decompress(ByteBuffer.wrap(bomb), target, 1000))
                .isInstanceOf(InvalidBatchException.class);
        assertThat(Arrays.copyOfRange(target, 1000, target.length)).containsOnly(7);
    }

    /**
     * An LZ4 match with offset 0 copies the output buffer onto itself. The buffers are reused, so such a match could
     * expose data from an earlier batch. This test checks that the LZ4 library prevents that.
     */
    @Test
    void reusedBufferDoesNotLeakIntoDecompressedData() {
        for (int length = 4; length < 19; length++) {
            // The block has two literals, a match of this length with offset 0, and five literals.
            byte[] block = {(byte) (0x20 | length - 4), 'a', 'b', 0, 0, 0x50, 'v', 'w', 'x', 'y', 'z'};
            byte[] used = new byte[64];
            Arrays.fill(used, (byte) 7);
            assertThat(decompressed(block, used, 7 + length)).isEqualTo(decompressed(block, new byte[64], 7 + length));
        }
    }

    /** Returns the decompressed bytes, or the error. */
    private static List<Object> decompressed(byte[] block, byte[] target, int size) {
        try {
            Compression.LZ4.decompress(ByteBuffer.wrap(block), target, size);
            return List.of(ByteBuffer.wrap(target, 0, size));
        } catch (InvalidBatchException e) {
            return List.of(e.getMessage());
        }
    }

    @ParameterizedTest
    @EnumSource(Compression.class)
    void validatedBatchCanBeRead(Compression codec) {
        Seeds.forEach(300, random -> {
            BatchBuilder builder = new BatchBuilder(codec);
            for (int i = 0; i < 5; i++) {
                builder.add(Records.any(random));
            }
            RecordBatch valid = builder.build();
            byte[] region = Records.content(valid.bytes().position(RecordBatch.HEADER_BYTES));
            for (int i = 1 + random.nextInt(3); i > 0; i--) {
                region[random.nextInt(region.length)] = (byte) random.nextInt();
            }
            RecordBatch damaged = CompressedDamage.batch(codec, region, valid.count(), valid.uncompressedSize());
            if (isValid(damaged)) {
                assertThat(damaged.records()).hasSize(5);
            }
        });
    }

    private boolean isValid(RecordBatch batch) {
        try {
            requireValid(batch);
            return true;
        } catch (InvalidBatchException e) {
            return false;
        }
    }
}
