package io.mq.kafka.transport;

import static io.mq.kafka.record.DataRequests.produce;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.kafka.RawClient;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OversizedProduceTest {

    @ParameterizedTest
    @ValueSource(ints = {3, 11})
    void requestMayArriveByteByByte(int version) {
        byte[] sent = request(20_000, version);
        ByteBuffer kept = ByteBuffer.allocate(1000).put(sent, 0, Short.BYTES);
        OversizedProduce request = new OversizedProduce(sent.length, kept);

        for (int i = Short.BYTES; i < sent.length - 1; i++) {
            request.read(Unpooled.wrappedBuffer(sent, i, 1));
        }
        assertThat(request.isComplete()).isFalse();
        ByteBuf lastAndNext = Unpooled.wrappedBuffer(new byte[] {sent[sent.length - 1], 7});
        request.read(lastAndNext);

        assertThat(request.isComplete()).isTrue();
        assertThat(lastAndNext.readableBytes()).isOne();
        assertThat(Arrays.copyOf(kept.array(), kept.position()))
                .isEqualTo(request(DefaultRecordBatch.RECORD_BATCH_OVERHEAD, version));
    }

    private static byte[] request(int recordBytes, int version) {
        MemoryRecords records = MemoryRecords.readableRecords(ByteBuffer.allocate(recordBytes));
        return RawClient.encode(produce("t".repeat(200), records), version, 1);
    }
}
