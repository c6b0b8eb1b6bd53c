package io.mq.kafka;

import io.mq.kafka.api.Api;
import io.mq.kafka.api.Call;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Handlers for Produce and SyncGroup that a test completes itself. SyncGroup stands for any request that runs alone. */
final class StubRequests {

    static final int PRODUCE = 9;
    static final int SYNC = 5;

    record Pending(Call call, ApiMessage request, CompletableFuture<ApiMessage> response) {}

    private final BlockingQueue<Pending> pending = new LinkedBlockingQueue<>();

    List<Api<?>> apis() {
        return List.of(
                Api.of(ApiKeys.PRODUCE, PRODUCE, ProduceRequestData.class, this::hold),
                Api.of(ApiKeys.SYNC_GROUP, SYNC, SyncGroupRequestData.class, this::hold));
    }

    private CompletableFuture<ApiMessage> hold(Call call, ApiMessage request) {
        CompletableFuture<ApiMessage> response = new CompletableFuture<>();
        pending.add(new Pending(call, request, response));
        return response;
    }

    /** Waits for the next invocation of a handler. */
    Pending next() throws InterruptedException {
        Pending next = pending.poll(TestKafka.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        if (next == null) {
            throw new AssertionError("no request has reached its handler");
        }
        return next;
    }

    boolean isEmpty() {
        return pending.isEmpty();
    }

    static ProduceRequestData produce(int bytes) {
        ProduceRequestData request = new ProduceRequestData().setAcks((short) -1);
        PartitionProduceData partition =
                new PartitionProduceData().setRecords(MemoryRecords.readableRecords(ByteBuffer.allocate(bytes)));
        request.topicData().add(new TopicProduceData().setName("t").setPartitionData(List.of(partition)));
        return request;
    }

    static SyncGroupRequestData sync() {
        return new SyncGroupRequestData().setGroupId("g").setMemberId("m");
    }
}
