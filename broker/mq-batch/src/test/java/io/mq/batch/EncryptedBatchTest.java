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

class EncryptedBatchTest {

    private static final int TOPIC = 7;
    private static final int PARTITION = 2;
    private static final long KEY = -5;

    /**
     * A fake cipher that adds one to each byte. It appends a hash of the authenticated data ({@code context}), so that
     * decryption detects changes to that data. The real cipher has its own tests.
     */
    private static final BatchCipher SHIFT = new BatchCipher() {
        @Override
        public void encrypt(byte[] context, byte[] source, int from, int length, byte[] target, int at) {
            for (int i = 0; i < length; i++) {
                target[at + i] = (byte) (source[from + i] + 1);
            }
            ByteBuffer.wrap(target).putInt(at + length, Arrays.hashCode(context));
        }

        @Override
        public void decrypt(byte[] context, byte[] source, int from, int length, byte[] target, int at)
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

    private static RecordBatch decrypted(RecordBatch encrypted, int topicId, int partition)
            throws GeneralSecurityException {
        ByteBuffer target =
                ByteBuffer.allocate(EncryptedBatch.decryptedSize(encrypted) + 3).position(3);
        RecordBatch opened = EncryptedBatch.decrypt(encrypted, topicId, partition, SHIFT, target);
        assertThat(target.hasRemaining()).isFalse();
        return opened;
    }

    @Test
    void sparseBatchKeepsItsHeaderAndSurvivorsThroughEncryption() throws GeneralSecurityException {
        RecordBatch original = RecordBatch.of(List.of(Records.record("a"))).declareCreateTimes(9_000, true);
        original.stampAppendTime(1_000);
        SparseBatchBuilder one = new SparseBatchBuilder(original, 5);
        one.add(7, original.records().get(0));

        for (RecordBatch sparse : List.of(one.build(9), new SparseBatchBuilder(original, 5).build(9))) {
            RecordBatch encrypted = EncryptedBatch.encrypt(sparse, TOPIC, PARTITION, KEY, SHIFT);
            encrypted.stamp(5);

            assertThat(encrypted.isSparse()).isTrue();
            assertThat(encrypted.isEmpty()).isEqualTo(sparse.isEmpty());
            assertThat(encrypted.latestTimeMillis()).isEqualTo(9_000);
            assertThat(decrypted(encrypted, TOPIC, PARTITION).bytes()).isEqualTo(sparse.bytes());
        }
    }

    @Test
    void decryptionRestoresOriginalBatchWithAssignedOffset() {
        Seeds.forEach(100, random -> {
            RecordBatch batch = any(random.nextInt(3), List.of(Records.any(random), Records.any(random)));
            batch.stampProducer(random.nextLong(), random.nextInt(), random.nextInt());
            batch.stampAppendTime(random.nextLong());
            ByteBuffer before =
                    ByteBuffer.allocate(batch.sizeInBytes()).put(batch.bytes()).flip();

            RecordBatch encrypted = EncryptedBatch.encrypt(batch, TOPIC, PARTITION, KEY, SHIFT);
            assertThat(batch.bytes()).isEqualTo(before);
            long offset = random.nextLong(1L << 60);
            encrypted.stamp(offset);
            batch.stamp(offset);

            assertThat(encrypted.damage()).isEmpty();
            assertThat(EncryptedBatch.keyId(encrypted)).isEqualTo(KEY);
            assertThat(encrypted.nextOffset()).isEqualTo(batch.nextOffset());
            assertThat(decrypted(RecordBatch.wrap(encrypted.bytes()), TOPIC, PARTITION)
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
    void decryptionFailsIfHeaderTopicOrPartitionChanged() throws GeneralSecurityException {
        RecordBatch encrypted =
                EncryptedBatch.encrypt(RecordBatch.of(List.of(Records.record("x"))), TOPIC, PARTITION, KEY, SHIFT);
        assertThat(decrypted(encrypted, TOPIC, PARTITION).records()).hasSize(1);
        assertDecryptionFails(encrypted, TOPIC + 1, PARTITION);
        assertDecryptionFails(encrypted, TOPIC, PARTITION + 1);
        Stream.of(RecordBatch.COUNT_AT, RecordBatch.ATTRIBUTES_AT, RecordBatch.BASE_SEQUENCE_AT + 3)
                .forEach(at -> {
                    ByteBuffer changed = ByteBuffer.allocate(encrypted.sizeInBytes())
                            .put(encrypted.bytes())
                            .flip();
                    changed.put(at, (byte) (changed.get(at) ^ 1));
                    assertDecryptionFails(RecordBatch.wrap(changed), TOPIC, PARTITION);
                });
    }

    private static void assertDecryptionFails(RecordBatch encrypted, int topicId, int partition) {
        assertThatExceptionOfType(GeneralSecurityException.class)
                .isThrownBy(() -> decrypted(encrypted, topicId, partition));
    }

    @Test
    void encryptedBatchCannotBeReadDirectlyOrPublished() {
        RecordBatch encrypted =
                EncryptedBatch.encrypt(RecordBatch.of(List.of(Records.record("x"))), TOPIC, PARTITION, KEY, SHIFT);
        assertThatIllegalStateException().isThrownBy(encrypted::records);
        assertThatExceptionOfType(InvalidBatchException.class)
                .isThrownBy(() -> encrypted.requireValid(1 << 20, 1 << 20))
                .withMessageContaining("attributes");
    }
}
