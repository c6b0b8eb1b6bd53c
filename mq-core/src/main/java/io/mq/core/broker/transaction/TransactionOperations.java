package io.mq.core.broker.transaction;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The entry point for transactions. */
public final class TransactionOperations {
    public CompletableFuture<TransactionResult> transact(String user, TransactionRequest request) { throw new UnsupportedOperationException(); }
    public CompletableFuture<Void> prepare(String user, String xid, TransactionRequest request) { throw new UnsupportedOperationException(); }
    public CompletableFuture<TransactionState> abort(String user, RequestId id) { throw new UnsupportedOperationException(); }
    public CompletableFuture<TransactionState> decide(String xid, boolean isCommit, boolean isForced, Consumer<String> ownerCheck) { throw new UnsupportedOperationException(); }
    public CompletableFuture<Void> forget(String xid, Consumer<String> ownerCheck) { throw new UnsupportedOperationException(); }
    public CompletableFuture<List<TransactionDescription>> list(Predicate<String> isOwnerListed, Predicate<String> isTopicVisible) { throw new UnsupportedOperationException(); }
}
