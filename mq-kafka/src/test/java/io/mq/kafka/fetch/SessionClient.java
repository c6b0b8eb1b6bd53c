package io.mq.kafka.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.message.topic.Topic;
import io.mq.kafka.RawClient;
import io.mq.kafka.metadata.TopicIds;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.FetchSessionHandler;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.utils.internals.LogContext;

/** Fetches from one topic step by step. The Java client's session handler builds each request and checks each response. */
final class SessionClient {

    /** The next offset of each wanted partition. */
    final Map<Integer, Long> positions = new TreeMap<>();

    RawClient connection;
    Topic topic;
    int version = 18;
    int bytesMax = 50 << 20;
    int waitMillis;
    boolean wantsSession = true;
    FetchResponse response;

    private final FetchSessionHandler handler = new FetchSessionHandler(new LogContext(), 0);

    SessionClient(RawClient connection, Topic topic) {
        this.connection = connection;
        this.topic = topic;
        want(0, topic.partitions());
    }

    void want(int from, int to) {
        for (int number = from; number < to; number++) {
            positions.putIfAbsent(number, 0L);
        }
    }

    FetchRequestData nextRequest() {
        FetchSessionHandler.Builder builder = handler.newBuilder();
        positions.forEach((number, offset) -> builder.add(
                new TopicPartition(topic.name(), number),
                new FetchRequest.PartitionData(TopicIds.of(topic), offset, -1, 1 << 20, Optional.empty())));
        var changes = builder.build();
        return FetchRequest.Builder.forConsumer((short) version, waitMillis, 1, changes.toSend())
                .setMaxBytes(bytesMax)
                .metadata(wantsSession ? changes.metadata() : FetchMetadata.LEGACY)
                .removed(changes.toForget())
                .replaced(changes.toReplace())
                .build((short) version)
                .data();
    }

    /** Returns the partitions that the response lists, and advances past their records. */
    Map<Integer, PartitionData> fetch() {
        connection.send(nextRequest(), version);
        return receive();
    }

    Map<Integer, PartitionData> receive() {
        response = (FetchResponse) connection.receiveResponse();
        assertThat(handler.handleResponse(response, (short) version)).isEqualTo(response.error() == Errors.NONE);
        Map<Integer, PartitionData> listed = new LinkedHashMap<>();
        response.data()
                .responses()
                .forEach(each -> each.partitions().forEach(data -> listed.put(data.partitionIndex(), data)));
        listed.forEach((number, data) -> FetchResponse.recordsOrFail(data)
                .batches()
                .forEach(batch -> positions.put(number, batch.nextOffset())));
        return listed;
    }

    /** Fetches, and returns the error of the response or else of partition 0. */
    Errors fetchError() {
        Map<Integer, PartitionData> listed = fetch();
        return response.error() == Errors.NONE ? Errors.forCode(listed.get(0).errorCode()) : response.error();
    }
}
