package io.mq.client;

import io.mq.client.internal.connection.Connection;
import io.mq.client.internal.connection.Unary;
import io.mq.proto.DecideTransactionRequest;
import io.mq.proto.DecideTransactionRequest.Decision;
import io.mq.proto.ForgetTransactionRequest;
import io.mq.proto.ListTransactionsRequest;
import io.mq.shaded.proto.MessageQueueServiceGrpc;
import java.util.concurrent.CompletableFuture;

/**
 * Lists and resolves XA transactions that are in doubt. Obtain an instance from {@link Admin#transactions}. Futures
 * complete in the same way as those of {@link Admin}.
 *
 * <p>Thread-safe.
 */
public final class TransactionAdmin {

    private final Connection connection;

    TransactionAdmin(Connection connection) {
        this.connection = connection;
    }

    /**
     * Lists the caller's transactions, or those of all users if the caller has the alter permission on the cluster.
     *
     * @param pageToken the {@link Page#nextToken} of the previous page, or an empty string for the first page
     */
    public CompletableFuture<Page<TransactionInfo>> list(String pageToken) {
        ListTransactionsRequest request = ListTransactionsRequest.newBuilder()
                .setAllUsers(true)
                .setPageToken(pageToken)
                .build();
        return Unary.call(connection, MessageQueueServiceGrpc.getListTransactionsMethod(), request)
                .thenApply(response -> Page.of(
                        response.getTransactionsList().stream()
                                .map(TransactionInfo::of)
                                .toList(),
                        response.getNextPageToken()));
    }

    /**
     * Commits a prepared transaction in place of its transaction manager, whose other resources may have rolled back.
     * Requires the alter permission on the cluster.
     *
     * @return {@code HEURISTIC_COMMIT}, or the earlier outcome if the transaction had already been decided
     */
    public CompletableFuture<TransactionInfo.State> forceCommit(String xid) {
        return force(xid, Decision.COMMIT);
    }

    /** Like {@link #forceCommit}, but rolls the transaction back. */
    public CompletableFuture<TransactionInfo.State> forceRollback(String xid) {
        return force(xid, Decision.ROLLBACK);
    }

    private CompletableFuture<TransactionInfo.State> force(String xid, Decision decision) {
        DecideTransactionRequest request = DecideTransactionRequest.newBuilder()
                .setXid(xid)
                .setDecision(decision)
                .setForce(true)
                .build();
        return Unary.call(connection, MessageQueueServiceGrpc.getDecideTransactionMethod(), request)
                .thenApply(response -> TransactionInfo.State.of(response.getState()));
    }

    /** Removes the record of a forced outcome. Fails with {@code TRANSACTION_UNDECIDED} for a prepared transaction. */
    public CompletableFuture<Void> forget(String xid) {
        ForgetTransactionRequest request =
                ForgetTransactionRequest.newBuilder().setXid(xid).build();
        return Unary.call(connection, MessageQueueServiceGrpc.getForgetTransactionMethod(), request)
                .thenApply(response -> null);
    }
}
