package io.mq.grpc;

import com.google.protobuf.InvalidProtocolBufferException;
import io.mq.proto.Assigned;
import io.mq.proto.Batches;
import io.mq.proto.Committed;
import io.mq.proto.ConsumeCommit;
import io.mq.proto.ConsumeInit;
import io.mq.proto.ConsumeReady;
import io.mq.proto.ConsumeRequest;
import io.mq.proto.ConsumeResponse;
import io.mq.proto.Credit;
import io.mq.proto.MessageQueueServiceGrpc.MessageQueueServiceStub;
import io.mq.proto.RecordBatch;
import io.mq.proto.Records;
import io.mq.proto.Release;
import io.mq.proto.Revoked;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/** The client side of a Consume call, implemented from the protobuf contract alone. */
final class ConsumeClient extends BidiStreamClient<ConsumeRequest, ConsumeResponse> {

    private ConsumeClient(boolean reads) {
        super(reads);
    }

    /** Opens a call that reads only the first response. */
    static ConsumeClient openWithoutReading(MessageQueueServiceStub stub) {
        ConsumeClient opened = new ConsumeClient(false);
        var _ = stub.consume(opened);
        return opened;
    }

    static ConsumeClient open(MessageQueueServiceStub stub) {
        ConsumeClient opened = new ConsumeClient(true);
        var _ = stub.consume(opened);
        return opened;
    }

    /** Opens a Join call, which uses the same message types as Consume. */
    static ConsumeClient openJoin(MessageQueueServiceStub stub) {
        ConsumeClient opened = new ConsumeClient(true);
        var _ = stub.join(opened);
        return opened;
    }

    /** Joins a group and waits until the stream is ready. The member has no credit yet. */
    static ConsumeClient join(MessageQueueServiceStub stub, String group, String consumer, String... topics)
            throws InterruptedException {
        ConsumeClient opened = open(stub);
        opened.init(ConsumeInit.newBuilder()
                .addAllTopics(List.of(topics))
                .setConsumerGroup(group)
                .setConsumerId(consumer)
                .build());
        return opened;
    }

    ConsumeReady init(ConsumeInit init) throws InterruptedException {
        send(ConsumeRequest.newBuilder().setInit(init).build());
        return next(ConsumeResponse::hasReady, ConsumeResponse::getReady);
    }

    void credit(long messages, long bytes) {
        send(ConsumeRequest.newBuilder()
                .setCredit(Credit.newBuilder().setMessages(messages).setBytes(bytes))
                .build());
    }

    Committed commit(Assigned assigned, long offset) throws InterruptedException {
        send(ConsumeRequest.newBuilder()
                .setCommit(ConsumeCommit.newBuilder()
                        .setTopic(assigned.getTopic())
                        .setPartition(assigned.getPartition())
                        .setGeneration(assigned.getGeneration())
                        .setOffset(offset)
                        .setMetadata("note"))
                .build());
        return next(ConsumeResponse::hasCommitted, ConsumeResponse::getCommitted);
    }

    void release(Revoked revoked) {
        send(ConsumeRequest.newBuilder()
                .setRelease(Release.newBuilder()
                        .setTopic(revoked.getTopic())
                        .setPartition(revoked.getPartition())
                        .setGeneration(revoked.getGeneration()))
                .build());
    }

    Assigned nextAssigned() throws InterruptedException {
        return next(ConsumeResponse::hasAssigned, ConsumeResponse::getAssigned);
    }

    Revoked nextRevoked() throws InterruptedException {
        return next(ConsumeResponse::hasRevoked, ConsumeResponse::getRevoked);
    }

    Batches nextBatches() throws InterruptedException {
        return next(ConsumeResponse::hasBatches, ConsumeResponse::getBatches);
    }

    /** Returns the next response of the given kind, and skips responses of other kinds. */
    <T> T next(Predicate<ConsumeResponse> kind, Function<ConsumeResponse, T> part) throws InterruptedException {
        while (true) {
            ConsumeResponse response = next();
            if (kind.test(response)) {
                return part.apply(response);
            }
        }
    }

    /** Returns the payloads of the next {@code count} messages. */
    List<String> nextPayloads(int count) throws InterruptedException, InvalidProtocolBufferException {
        List<String> payloads = new ArrayList<>();
        while (payloads.size() < count) {
            payloads.addAll(payloads(nextBatches()));
        }
        return payloads;
    }

    static List<String> payloads(Batches batches) throws InvalidProtocolBufferException {
        List<String> payloads = new ArrayList<>();
        for (RecordBatch batch : batches.getBatchesList()) {
            Records records = Records.parseFrom(batch.getRecords());
            for (int i = 0; i < records.getRecordsCount(); i++) {
                if (batch.getBaseOffset() + i >= batches.getFromOffset()) {
                    payloads.add(records.getRecords(i).getPayload().toStringUtf8());
                }
            }
        }
        return payloads;
    }
}
