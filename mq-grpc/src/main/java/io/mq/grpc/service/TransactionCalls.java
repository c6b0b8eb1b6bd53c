package io.mq.grpc.service;

import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.mq.core.broker.topic.Page;
import io.mq.core.broker.transaction.TransactionDescription;
import io.mq.core.broker.transaction.TransactionState;
import io.mq.core.message.Bounds;
import io.mq.core.session.TransactionSession;
import io.mq.grpc.auth.AuthInterceptor;
import io.mq.grpc.wire.RawMethods;
import io.mq.grpc.wire.TransactionMessages;
import io.mq.proto.AbortTransactionResponse;
import io.mq.proto.DecideTransactionRequest;
import io.mq.proto.DecideTransactionResponse;
import io.mq.proto.ForgetTransactionResponse;
import io.mq.proto.ListTransactionsRequest;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.PrepareTransactionResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Implements the calls for transactions. */
public final class TransactionCalls {

    private final AuthInterceptor auth;
    private final UnaryResponder responses;

    public TransactionCalls(AuthInterceptor auth, UnaryResponder responses) {
        this.auth = auth;
        this.responses = responses;
    }

    /** Returns a copy of the service in which this class handles the transaction calls. */
    public ServerServiceDefinition in(ServerServiceDefinition service) {
        RawMethods methods = new RawMethods(service);
        methods.replace(
                MessageQueueServiceGrpc.getTransactMethod(),
                handler(
                        (session, request) -> session.transact(TransactionMessages.request(request)),
                        TransactionMessages::toProto));
        methods.replace(
                MessageQueueServiceGrpc.getAbortTransactionMethod(),
                handler(
                        (session, request) -> session.abort(TransactionMessages.id(request.getId())),
                        state -> AbortTransactionResponse.newBuilder()
                                .setState(TransactionMessages.toProto(state))
                                .build()));
        methods.replace(
                MessageQueueServiceGrpc.getPrepareTransactionMethod(),
                handler(
                        (session, request) -> session.prepare(request.getXid(), TransactionMessages.request(request)),
                        done -> PrepareTransactionResponse.getDefaultInstance()));
        methods.replace(
                MessageQueueServiceGrpc.getDecideTransactionMethod(),
                handler(
                        TransactionCalls::decide,
                        state -> DecideTransactionResponse.newBuilder()
                                .setState(TransactionMessages.toProto(state))
                                .build()));
        methods.replace(
                MessageQueueServiceGrpc.getListTransactionsMethod(), handler(this::list, TransactionMessages::toProto));
        methods.replace(
                MessageQueueServiceGrpc.getForgetTransactionMethod(),
                handler(
                        (session, request) -> session.forget(request.getXid()),
                        done -> ForgetTransactionResponse.getDefaultInstance()));
        return methods.build();
    }

    private <Q, R, A> ServerCalls.UnaryMethod<Q, A> handler(
            BiFunction<TransactionSession, Q, CompletableFuture<R>> call, Function<R, A> toProto) {
        return (request, caller) ->
                responses.send(caller, () -> call.apply(auth.currentSession().transactions(), request), toProto);
    }

    private static CompletableFuture<TransactionState> decide(
            TransactionSession session, DecideTransactionRequest request) {
        boolean isCommit = switch (request.getDecision()) {
            case COMMIT -> true;
            case ROLLBACK -> false;
            case DECISION_UNSPECIFIED, UNRECOGNIZED -> throw Bounds.invalid("decision", "must be COMMIT or ROLLBACK");
        };
        if (!request.hasPrepareId()) {
            return request.getForce()
                    ? session.force(request.getXid(), isCommit)
                    : session.decide(request.getXid(), isCommit);
        }
        if (isCommit || request.getForce()) {
            throw Bounds.invalid("prepare_id", "is allowed only in a ROLLBACK without force");
        }
        return session.rollBack(request.getXid(), TransactionMessages.id(request.getPrepareId()));
    }

    private CompletableFuture<Page<TransactionDescription>> list(
            TransactionSession session, ListTransactionsRequest request) {
        Page.Request page = new Page.Request("", request.getPageToken(), request.getPageSize());
        return session.list(request.getAllUsers())
                .thenApplyAsync(all -> Page.of(all, TransactionDescription::xid, page), responses.loop());
    }
}
