package io.mq.batch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SealedBatchTest {

    private static final int TOPIC = 7;
    private static final int PARTITION = 2;
    private static final long KEY = -5;

    /** A fake cipher that adds one to each byte and records the context. The real cipher has its own tests. */
    private static final BatchCipher SHIFT = new BatchCipher() {
        @Override
        public void seal(byte[] context, byte[] source, int from, int length, byte[] target, int at) {
            for (int i = 0; i < length; i++) {
                target[at + i] = (byte) (source[from + i] + 1);
            }
            ByteBuffer.wrap(target).putInt(at + length, Arrays.hashCode(context));
        }

        @Override
        public void open(byte[] context, byte[] source, int from, int length, byte[] target, int at)
                throws GeneralSecurityException {
            int contentBytes = length - OVERHEAD_BYTES;
            if (ByteBuffer.wrap(source).getInt(from + contentBytes) != Arrays.hashCode(context)) {
                throw new GeneralSecurityException("another context");
            }
            for (int i = 0; i < contentBytes; i++) {
                target[at + i] = (byte) (source[from + i] - 1);
            }
        }
    };

    private static RecordBatch opened(RecordBatch sealed, int topicId, int partition) throws GeneralSecurityException {
        ByteBuffer target =
                ByteBuffer.allocate(SealedBatch.openedSize(sealed) + 3).position(3);
        RecordBatch opened = SealedBatch.open(sealed, topicId, partition, SHIFT, target);
        assertThat(target.hasRemaining()).isFalse();
        return opened;
    }

    @Test
    void opensToTheSameBytesWithTheOffsetsOfItsPlace() {
        Seeds.forEach(100, random -> {
            RecordBatch batch = any(random.nextInt(3), List.of(Records.any(random), Records.any(random)));
            batch.stampProducer(random.nextLong(), random.nextInt(), random.nextInt());
            batch.stampAppendTime(random.nextLong());
            ByteBuffer before =
                    ByteBuffer.allocate(batch.sizeInBytes()).put(batch.bytes()).flip();

            RecordBatch sealed = SealedBatch.seal(batch, TOPIC, PARTITION, KEY, SHIFT);
            assertThat(batch.bytes()).isEqualTo(before);
            long offset = random.nextLong(1L << 60);
            sealed.stamp(offset, 4);
            batch.stamp(offset, 4);

            assertThat(sealed.damage()).isEmpty();
            assertThat(SealedBatch.keyId(sealed)).isEqualTo(KEY);
            assertThat(sealed.nextOffset()).isEqualTo(batch.nextOffset());
            assertThat(opened(RecordBatch.wrap(sealed.bytes()), TOPIC, PARTITION)
                            .bytes())
                    .isEqualTo(batch.bytes());
        });
    }

    private static RecordBatch any(int codec, List<Record> records) {
        BatchBuilder builder = new BatchBuilder(Compression.of(codec));
        records.forEach(builder::add);
        return builder.build();
    }

    @Test
    void nothingThatItsProducerSaidCanBeChangedNorTheBatchMoved() throws GeneralSecurityException {
        RecordBatch sealed =
                SealedBatch.seal(RecordBatch.of(List.of(Records.record("x"))), TOPIC, PARTITION, KEY, SHIFT);
        assertThat(opened(sealed, TOPIC, PARTITION).records()).hasSize(1);
        assertDoesNotOpen(sealed, TOPIC + 1, PARTITION);
        assertDoesNotOpen(sealed, TOPIC, PARTITION + 1);
        Stream.of(RecordBatch.COUNT_AT, RecordBatch.ATTRIBUTES_AT, RecordBatch.BASE_SEQUENCE_AT + 3)
                .forEach(at -> {
                    ByteBuffer changed = ByteBuffer.allocate(sealed.sizeInBytes())
                            .put(sealed.bytes())
                            .flip();
                    changed.put(at, (byte) (changed.get(at) ^ 1));
                    assertDoesNotOpen(RecordBatch.wrap(changed), TOPIC, PARTITION);
                });
    }

    private static void assertDoesNotOpen(RecordBatch sealed, int topicId, int partition) {
        assertThatExceptionOfType(GeneralSecurityException.class).isThrownBy(() -> opened(sealed, topicId, partition));
    }

    @Test
    void isNeitherReadBeforeItIsOpenedNorTakenFromAProducer() {
        RecordBatch sealed =
                SealedBatch.seal(RecordBatch.of(List.of(Records.record("x"))), TOPIC, PARTITION, KEY, SHIFT);
        assertThatIllegalStateException().isThrownBy(sealed::records);
        assertThatExceptionOfType(InvalidBatchException.class)
                .isThrownBy(() -> sealed.requireSound(1 << 20, 1 << 20))
                .withMessageContaining("attributes");
    }
}
