package io.mq.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.mq.proto.AbortTransactionRequest;
import io.mq.proto.DecideTransactionRequest;
import io.mq.proto.ForgetTransactionRequest;
import io.mq.proto.GroupPartition;
import io.mq.proto.ListTransactionsRequest;
import io.mq.proto.MessageQueueServiceGrpc.MessageQueueServiceBlockingStub;
import io.mq.proto.PrepareTransactionRequest;
import io.mq.proto.Record;
import io.mq.proto.SeekRequest;
import io.mq.proto.StartPosition;
import io.mq.proto.TransactRequest;
import io.mq.proto.TransactionDescription;
import io.mq.proto.TransactionId;
import io.mq.proto.TransactionOffset;
import io.mq.proto.TransactionPublish;
import io.mq.proto.TransactionState;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that every node serves or forwards the transaction calls. Extends its parent only to share the servers. */
abstract class TransactionsContract extends ConsumersContract {

    private MessageQueueServiceBlockingStub at(int node) {
        return servers.client(node).calls();
    }

    private List<TransactionPublish> toEachPartition() {
        Record record = Record.newBuilder()
                .setPayload(ByteString.copyFrom(new byte[50_000]))
                .build();
        return IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> TransactionPublish.newBuilder()
                        .setTopic(name)
                        .setPartition(partition)
                        .addMessages(record)
                        .build())
                .toList();
    }

    @ParameterizedTest
    @MethodSource("nodes")
    void transactionWithAnOffsetCommitsOnceAndCannotUndoASeek(int node) {
        publishToEach(node, 1);
        TransactionId id = TransactionId.newBuilder()
                .setTransactorId(node + 1L)
                .setSequence(1)
                .build();
        TransactRequest request = TransactRequest.newBuilder()
                .setId(id)
                .addAllPublishes(toEachPartition())
                .addOffsets(TransactionOffset.newBuilder()
                        .setTopic(name)
                        .setConsumerGroup(name)
                        .setOffset(1))
                .build();

        assertThat(at(node).transact(request).getPublishedCount()).isEqualTo(PARTITIONS);
        assertThat(at(node + 1).withCompression("gzip").transact(request).getDuplicate())
                .isTrue();
        assertThat(at(node + 2)
                        .abortTransaction(
                                AbortTransactionRequest.newBuilder().setId(id).build())
                        .getState())
                .isEqualTo(TransactionState.TRANSACTION_COMMITTED);

        at(node).seek(SeekRequest.newBuilder()
                .setTopic(name)
                .setConsumerGroup(name)
                .setTo(StartPosition.newBuilder().setEarliest(true))
                .build());
        assertThatThrownBy(() -> at(node).transact(request.toBuilder().clearId().build()))
                .hasMessageContaining("seek");
        assertThat(describe(node + 1, name).getPartitionsList())
                .extracting(GroupPartition::getEndOffset)
                .containsOnly(2L);
    }

    @ParameterizedTest
    @MethodSource("nodes")
    void preparedTransactionIsCompletedThroughOtherNodes(int node) {
        at(node).prepareTransaction(PrepareTransactionRequest.newBuilder()
                .setXid(name)
                .addAllPublishes(toEachPartition())
                .build());

        assertThat(at(node + 1)
                        .listTransactions(ListTransactionsRequest.getDefaultInstance())
                        .getTransactionsList())
                .extracting(TransactionDescription::getXid)
                .contains(name);
        at(node + 2)
                .decideTransaction(DecideTransactionRequest.newBuilder()
                        .setXid(name)
                        .setDecision(DecideTransactionRequest.Decision.COMMIT)
                        .setForce(true)
                        .build());
        at(node).forgetTransaction(
                        ForgetTransactionRequest.newBuilder().setXid(name).build());

        assertThat(at(node + 1)
                        .transact(TransactRequest.newBuilder()
                                .addAllPublishes(toEachPartition())
                                .build())
                        .getPublishedList())
                .hasSize(PARTITIONS)
                .allSatisfy(next -> assertThat(next.getBaseOffset()).isOne());
    }
}
