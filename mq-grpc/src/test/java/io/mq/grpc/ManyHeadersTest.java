package io.mq.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.mq.batch.RecordCodec;
import io.mq.grpc.wire.RecordMessages;
import io.mq.grpc.wire.Times;
import io.mq.proto.Message;
import io.mq.proto.PeekRequest;
import io.mq.proto.PublishBatchRequest;
import io.mq.proto.ReceiveRequest;
import io.mq.proto.Record;
import io.mq.proto.Records;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A message with very many headers reaches clients intact, and the server does not decode the headers into objects. */
class ManyHeadersTest {

    @RegisterExtension
    final ServerFixture server = ServerFixture.with();

    private static Record record() {
        Record.Builder record =
                Record.newBuilder().setKey(ByteString.copyFromUtf8("k")).setPayload(ByteString.copyFromUtf8("p"));
        for (int i = 0; i < 5000; i++) {
            record.putHeaders("ä" + i, i % 2 == 0 ? "" : "v" + i);
        }
        return record.build();
    }

    @Test
    void peekSubscribeAndReceiveReturnAllHeaders() {
        Record record = record();
        ByteString region = Records.newBuilder().addRecords(record).build().toByteString();
        server.createTopic("t", 1);
        var _ = server.queue()
                .publishBatch(PublishBatchRequest.newBuilder()
                        .setTopic("t")
                        .setBatch(ProducedBatches.withChecksum(1, 0, region, region.size()))
                        .build());

        List<Message> read = List.of(
                server.queue()
                        .peek(PeekRequest.newBuilder().setTopic("t").build())
                        .getMessages(0),
                server.subscribe(Requests.reader("t")).await(1).get(0),
                server.queue()
                        .receive(ReceiveRequest.newBuilder()
                                .setTopic("t")
                                .setConsumerGroup("g")
                                .setWait(Times.toProto(Duration.ofSeconds(20)))
                                .build())
                        .getMessages(0));

        assertThat(read).allSatisfy(message -> {
            assertThat(message.getHeadersMap()).isEqualTo(record.getHeadersMap());
            assertThat(message.getKey()).isEqualTo(record.getKey());
            assertThat(message.getPayload()).isEqualTo(record.getPayload());
        });
    }

    @Test
    void responseIsBuiltWithoutHeaderMap() throws Exception {
        Record record = record();

        Message response = RecordMessages.content(
                        RecordCodec.decodeCompactly(record.toByteString().asReadOnlyByteBuffer()))
                .build();

        assertThat(response.getHeadersCount()).isZero();
        assertThat(Record.parseFrom(response.toByteString())).isEqualTo(record);
    }
}
