package io.mq.system.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.system.kafka.WireClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.errors.OutOfOrderSequenceException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FetchResponse;
import org.awaitility.Awaitility;

/** Continues the work that {@link KafkaData} left on a released version. */
final class KafkaChecks {

    private static final List<Errors> LOADING =
            List.of(Errors.COORDINATOR_LOAD_IN_PROGRESS, Errors.COORDINATOR_NOT_AVAILABLE, Errors.NOT_COORDINATOR);

    private KafkaChecks() {}

    /** Call this first, because a silent member with the consumer protocol is removed 45 s after the start. */
    static void assertMembersCommitWithoutRejoining(Addresses node, int runNumber) throws IOException {
        try (WireClient client = new WireClient(node.kafka())) {
            for (String protocol : KafkaData.PROTOCOLS) {
                String group = protocol + "-" + runNumber;
                OffsetFetchResponsePartition stored = committed(client, group);
                assertThat(stored.committedOffset()).as(group).isEqualTo(KafkaData.COMMITTED);
                String[] member = stored.metadata().split(" ", 2);
                OffsetCommitRequestData request = new OffsetCommitRequestData()
                        .setGroupId(group)
                        .setGenerationIdOrMemberEpoch(Integer.parseInt(member[0]))
                        .setTopics(List.of(new OffsetCommitRequestTopic()
                                .setName("events-" + runNumber)
                                .setPartitions(List.of(
                                        new OffsetCommitRequestPartition().setCommittedOffset(KafkaData.RECORDS)))));

                assertThat(commit(client, request.setMemberId("stranger")))
                        .as(group)
                        .isEqualTo(Errors.UNKNOWN_MEMBER_ID);
                assertThat(commit(client, request.setMemberId(member[1])))
                        .as(group)
                        .isEqualTo(Errors.NONE);
                assertThat(committed(client, group).committedOffset()).as(group).isEqualTo(KafkaData.RECORDS);
            }
        }
    }

    static void assertOffsetsAreKept(Addresses node, int runNumber) throws IOException {
        try (WireClient client = new WireClient(node.kafka())) {
            assertThat(KafkaData.PROTOCOLS)
                    .map(protocol ->
                            committed(client, protocol + "-" + runNumber).committedOffset())
                    .containsOnly(KafkaData.COMMITTED);
        }
    }

    static void assertProducerContinues(Addresses node, int runNumber) throws IOException, InterruptedException {
        String topic = "events-" + runNumber;
        long id = RestValues.get(node.url() + "/api/v1/topics/%s/partitions/0/messages/0".formatted(topic), "")
                .getAsLong();
        try (WireClient client = new WireClient(node.kafka())) {
            assertThatThrownBy(() -> KafkaData.produce(client, topic, id, KafkaData.RECORDS + 1))
                    .isInstanceOf(OutOfOrderSequenceException.class);
            // The retries get their original offsets, and only the last record is new.
            for (int sequence = 0; sequence <= KafkaData.RECORDS; sequence++) {
                assertThat(KafkaData.produce(client, topic, id, sequence)).isEqualTo(sequence);
            }
        }
    }

    static void assertBatchesKeepTheirCodecs(Addresses node, int runNumber) throws IOException {
        FetchRequestData request = new FetchRequestData()
                .setTopics(List.of(new FetchTopic()
                        .setTopic("verbatim-" + runNumber)
                        .setPartitions(List.of(new FetchPartition().setPartitionMaxBytes(1 << 20)))));
        try (WireClient client = new WireClient(node.kafka())) {
            Records fetched = FetchResponse.recordsOrFail(client.call(request, 12, FetchResponseData.class)
                    .responses()
                    .get(0)
                    .partitions()
                    .get(0));
            List<CompressionType> codecs = new ArrayList<>();
            for (RecordBatch batch : fetched.batches()) {
                codecs.add(batch.compressionType());
                assertThat(batch).map(SimpleRecord::new).containsExactly(KafkaData.recordsIn(batch.compressionType()));
            }
            assertThat(codecs).isEqualTo(KafkaData.CODECS);
        }
    }

    private static OffsetFetchResponsePartition committed(WireClient client, String group) {
        OffsetFetchRequestData request =
                new OffsetFetchRequestData().setGroupId(group).setTopics(null);
        OffsetFetchResponseData response = whenLoaded(
                () -> client.call(request, 7, OffsetFetchResponseData.class), OffsetFetchResponseData::errorCode);
        assertThat(response.topics()).as("%s: %s", group, response).hasSize(1);
        return response.topics().get(0).partitions().get(0);
    }

    private static Errors commit(WireClient client, OffsetCommitRequestData request) {
        return Errors.forCode(whenLoaded(
                () -> client.call(request, 9, OffsetCommitResponseData.class)
                        .topics()
                        .get(0)
                        .partitions()
                        .get(0)
                        .errorCode(),
                Short::intValue));
    }

    private static <T> T whenLoaded(Supplier<T> call, ToIntFunction<T> errorCode) {
        return Awaitility.await()
                .pollDelay(Duration.ZERO)
                .atMost(Duration.ofMinutes(1))
                .until(
                        call::get,
                        response -> !LOADING.contains(Errors.forCode((short) errorCode.applyAsInt(response))));
    }
}
