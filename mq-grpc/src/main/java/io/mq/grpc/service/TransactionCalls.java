package io.mq.grpc.service;

import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.mq.core.broker.Broker;
import io.mq.core.broker.topic.Page;
import io.mq.core.broker.transaction.TransactionDescription;
import io.mq.core.broker.transaction.TransactionReceipt;
import io.mq.core.broker.transaction.TransactionState;
import io.mq.core.message.Bounds;
import io.mq.core.session.Session;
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
import io.mq.proto.PrepareTransactionRequest;
import io.mq.proto.PrepareTransactionResponse;
import io.mq.proto.TransactRequest;
import io.mq.proto.TransactStreamRequest;
import io.mq.proto.TransactStreamResponse;
import io.mq.proto.TransactionOffset;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Implements the calls for transactions. */
public final class TransactionCalls {

    private final AuthInterceptor auth;
    private final UnaryResponder responses;
    private final WriteStreams<TransactStream> streams;

    public TransactionCalls(Broker broker, AuthInterceptor auth, UnaryResponder responses) {
        this.auth = auth;
        this.responses = responses;
        this.streams = new WriteStreams<>(broker);
    }

    /** Returns a copy of the service in which this class handles the transaction calls. */
    public ServerServiceDefinition in(ServerServiceDefinition service) {
        RawMethods methods = new RawMethods(service);
        methods.replace(
                MessageQueueServiceGrpc.getTransactMethod(),
                handler(TransactionCalls::transact, TransactionMessages::toProto));
        var stream = MessageQueueServiceGrpc.getTransactStreamMethod();
        methods.replace(
                stream, stream.getRequestMarshaller(), stream.getResponseMarshaller(), (call, headers) -> open(call));
        methods.replace(
                MessageQueueServiceGrpc.getAbortTransactionMethod(),
                handler(
                        (session, request) -> session.abort(TransactionMessages.id(request.getId())),
                        state -> AbortTransactionResponse.newBuilder()
                                .setState(TransactionMessages.toProto(state))
                                .build()));
        methods.replace(
                MessageQueueServiceGrpc.getPrepareTransactionMethod(),
                handler(TransactionCalls::prepare, done -> PrepareTransactionResponse.getDefaultInstance()));
        methods.replace(
                MessageQueueServiceGrpc.getDecideTransactionMethod(),
                handler(TransactionCalls::decide, TransactionCalls::decided));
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

    private TransactStream open(ServerCall<TransactStreamRequest, TransactStreamResponse> call) {
        Session session = auth.currentSession();
        Executor loop = responses.loop();
        return streams.open(onEnded -> new TransactStream(
                call, session, request -> run(session.transactions(), request, loop), loop, onEnded));
    }

    /** Ends all streams after their running requests. Called at shutdown. */
    public void endAll() {
        streams.endAll("use another node, or retry after this node restarts");
    }

    private static CompletableFuture<TransactStreamResponse> run(
            TransactionSession session, TransactStreamRequest request, Executor loop) {
        if (!request.getTransact().getOffsetsList().stream().allMatch(TransactionOffset::hasGeneration)) {
            throw Bounds.invalid("offsets", "need a generation on a stream; call Transact for offsets without one");
        }
        TransactStreamResponse.Builder response = TransactStreamResponse.newBuilder();
        return switch (request.getRequestCase()) {
            case TRANSACT ->
                transact(session, request.getTransact())
                        .thenApplyAsync(
                                receipt -> response.setTransact(TransactionMessages.toProto(receipt))
                                        .build(),
                                loop);
            case PREPARE ->
                prepare(session, request.getPrepare())
                        .thenApplyAsync(
                                done -> response.setPrepare(PrepareTransactionResponse.getDefaultInstance())
                                        .build(),
                                loop);
            case DECIDE ->
                decide(session, request.getDecide())
                        .thenApplyAsync(
                                state -> response.setDecide(decided(state)).build(), loop);
            case REQUEST_NOT_SET -> throw Bounds.invalid("request", "must have transact, prepare or decide");
        };
    }

    private static CompletableFuture<TransactionReceipt> transact(TransactionSession session, TransactRequest request) {
        return session.transact(TransactionMessages.request(request));
    }

    private static CompletableFuture<Void> prepare(TransactionSession session, PrepareTransactionRequest request) {
        return session.prepare(request.getXid(), TransactionMessages.request(request));
    }

    private static DecideTransactionResponse decided(TransactionState state) {
        return DecideTransactionResponse.newBuilder()
                .setState(TransactionMessages.toProto(state))
                .build();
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
