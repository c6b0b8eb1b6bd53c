package io.mq.grpc;

import static io.mq.grpc.FailedCallAssert.assertThatEnd;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.error.Reason;
import io.mq.proto.Assigned;
import io.mq.proto.ConsumeInit;
import io.mq.proto.ConsumeRequest;
import io.mq.proto.OffsetRange;
import io.mq.proto.Position;
import io.mq.proto.PublishBatchRequest;
import io.mq.proto.SeekRequest;
import io.mq.proto.StartPosition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a consumer that joins its group with one call and reads with another, as it does in a cluster. */
class JoinTest {

    private static final ConsumeInit MEMBER =
            ConsumeInit.newBuilder().addTopics("t").setConsumerGroup("g").build();

    @RegisterExtension
    final ServerFixture server =
            ServerFixture.with("mq.delivery.release-timeout=200ms", "mq.delivery.stall-timeout=2s");

    @BeforeEach
    void publish() {
        server.createTopic("t", 1);
        var _ = server.queue()
                .publishBatch(PublishBatchRequest.newBuilder()
                        .setTopic("t")
                        .setBatch(ProducedBatches.of("a", "b", "c"))
                        .build());
    }

    private ConsumeClient join() throws InterruptedException {
        ConsumeClient member = ConsumeClient.openJoin(server.calls());
        assertThat(member.init(MEMBER).getShards()).isEqualTo(1);
        return member;
    }

    private ConsumeClient shardStream(int shard, Position.Builder from) {
        ConsumeClient shardStream = ConsumeClient.open(server.calls());
        shardStream.send(ConsumeRequest.newBuilder()
                .setInit(MEMBER.toBuilder().setShard(shard))
                .build());
        shardStream.send(ConsumeRequest.newBuilder().setRead(from).build());
        return shardStream;
    }

    private static Position.Builder at(long offset) {
        return Position.newBuilder().setTopic("t").setGeneration(1).setOffset(offset);
    }

    @Test
    void shardStreamStartsAtTheRequestedOffsetAndAcceptsCommitsUntilReassignment() throws Exception {
        ConsumeClient first = join();
        Assigned assigned = first.nextAssigned();
        ConsumeClient shardStream = shardStream(assigned.getShard(), at(1));
        shardStream.credit(100, 1 << 20);
        assertThat(shardStream.nextPayloads(2)).containsExactly("b", "c");
        assertThat(shardStream.commit(assigned, 2).getCommittedOffset()).isEqualTo(2);
        first.send(ConsumeRequest.newBuilder().setProgress(at(3)).build());
        first.complete();

        Assigned next = join().nextAssigned();

        assertThat(next.getOffset()).isEqualTo(2);
        assertThat(next.getSentBeforeList())
                .extracting(OffsetRange::getEndOffset)
                .containsExactly(3L);
        assertThat(shardStream.commit(assigned, 3).getFailed().getReason()).isEqualTo("COMMIT_FENCED");
    }

    @Test
    void revokedPartitionIsReassignedAfterReleaseTimeout() throws Exception {
        ConsumeClient member = join();
        long generation = member.nextAssigned().getGeneration();

        var _ = server.queue()
                .seek(SeekRequest.newBuilder()
                        .setTopic("t")
                        .setConsumerGroup("g")
                        .setTo(StartPosition.newBuilder().setLatest(true))
                        .build());

        assertThat(member.nextRevoked().getGeneration()).isEqualTo(generation);
        assertThat(member.nextAssigned().getOffset()).isEqualTo(3);
    }

    @Test
    void stalledShardStreamIsEnded() throws Exception {
        assertThatEnd(shardStream(0, at(0)).awaitFailure()).hasReason(Reason.SUBSCRIBER_STALLED);
    }

    @Test
    void invalidShardReadIsRejectedWithSpecificError() throws Exception {
        assertThatEnd(shardStream(1, at(0)).awaitFailure()).hasFieldViolation("shard");
        assertThatEnd(shardStream(-1, at(0)).awaitFailure()).hasFieldViolation("shard");
        assertThatEnd(shardStream(0, at(-1)).awaitFailure()).hasFieldViolation("read.offset");
        assertThatEnd(shardStream(0, at(0).setTopic("other")).awaitFailure()).hasFieldViolation("topic");
        assertThatEnd(shardStream(0, at(0).setPartition(-1)).awaitFailure()).hasReason(Reason.PARTITION_NOT_FOUND);
    }

    @Test
    void rejectsCreditOnJoinAndReadWithoutShard() throws Exception {
        ConsumeClient member = join();
        member.credit(1, 1);
        ConsumeClient whole = ConsumeClient.join(server.calls(), "h", "c", "t");
        whole.send(ConsumeRequest.newBuilder().setRead(at(0)).build());

        assertThatEnd(member.awaitFailure()).hasText("valid only in Consume");
        assertThatEnd(whole.awaitFailure()).hasText("init.shard");
    }
}
