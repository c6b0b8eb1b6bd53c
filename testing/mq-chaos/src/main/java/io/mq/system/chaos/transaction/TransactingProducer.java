package io.mq.system.chaos.transaction;

import com.google.protobuf.ByteString;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.mq.proto.AbortTransactionRequest;
import io.mq.proto.TransactRequest;
import io.mq.proto.TransactionId;
import io.mq.proto.TransactionPublish;
import io.mq.proto.TransactionState;
import io.mq.system.chaos.workload.Connection;
import io.mq.system.chaos.workload.FailedCalls;
import io.mq.system.chaos.workload.GapClock;
import io.mq.system.chaos.workload.Probe;
import io.mq.system.chaos.workload.Workload;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/**
 * Publishes pairs of messages to random partitions, through the gRPC stubs. After a failure, it either repeats or aborts
 * the request on its next connection.
 */
final class TransactingProducer implements Probe {

    private final int transactor;
    private final Random random;
    private final Duration rest;
    private final TransactionLedger ledger;
    private final FailedCalls failedCalls;
    private final GapClock gaps = new GapClock();
    private long sequence;

    /** The request whose outcome is unknown, or null. */
    private TransactRequest pending;

    TransactingProducer(
            int transactor, Random random, Duration rest, TransactionLedger ledger, FailedCalls failedCalls) {
        this.transactor = transactor;
        this.random = random;
        this.rest = rest;
        this.ledger = ledger;
        this.failedCalls = failedCalls;
    }

    @Override
    public void use(Connection connection) {
        failedCalls.repeatUntilFailure(() -> {
            publishNext(connection);
            connection.pause(rest);
        });
    }

    void publishNext(Connection connection) {
        if (random.nextBoolean()) {
            abortPending(connection);
        }
        if (pending == null) {
            pending = nextRequest();
        }
        try {
            var _ = connection.blocking().transact(pending);
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() != Code.ABORTED) {
                throw e;
            }
            abortPending(connection);
            return;
        }
        resolved(true);
        gaps.recordProgress(System.nanoTime());
    }

    private TransactRequest nextRequest() {
        TransactRequest.Builder request = TransactRequest.newBuilder()
                .setId(TransactionId.newBuilder().setTransactorId(transactor).setSequence(++sequence));
        for (String id : ids()) {
            request.addPublishes(TransactionPublish.newBuilder()
                    .setTopic(Workload.TOPIC)
                    .setPartition(random.nextInt(TransactionWorkload.PARTITIONS))
                    .addMessages(io.mq.proto.Record.newBuilder().setPayload(ByteString.copyFromUtf8(id))));
        }
        ledger.sent(ids());
        return request.build();
    }

    private List<String> ids() {
        return List.of(transactor + "-" + sequence + "a", transactor + "-" + sequence + "b");
    }

    void abortPending(Connection connection) {
        if (pending != null) {
            AbortTransactionRequest abort =
                    AbortTransactionRequest.newBuilder().setId(pending.getId()).build();
            resolved(
                    connection.blocking().abortTransaction(abort).getState() == TransactionState.TRANSACTION_COMMITTED);
        }
    }

    private void resolved(boolean isCommitted) {
        ledger.resolved(ids(), isCommitted);
        pending = null;
    }

    @Override
    public GapClock gaps() {
        return gaps;
    }
}
