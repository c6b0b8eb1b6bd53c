package io.mq.grpc.service;

import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.mq.core.broker.connection.ClaimRequest;
import io.mq.core.broker.connection.Connections;
import io.mq.core.message.Bounds;
import io.mq.core.message.Claim;
import io.mq.core.session.ConnectionSession;
import io.mq.grpc.auth.AuthInterceptor;
import io.mq.grpc.wire.RawMethods;
import io.mq.proto.AcquireClaimRequest;
import io.mq.proto.AcquireClaimResponse;
import io.mq.proto.CloseConnectionResponse;
import io.mq.proto.EnsureDestinationResponse;
import io.mq.proto.KeepConnectionRequest;
import io.mq.proto.KeepConnectionResponse;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.ReleaseClaimResponse;
import io.mq.proto.UnsubscribeResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Implements the calls for connection records, claims and destinations. */
public final class ConnectionCalls {

    private final Connections connections;
    private final AuthInterceptor auth;
    private final UnaryResponder responses;
    private final LongLivedCalls longLived;

    public ConnectionCalls(
            Connections connections, AuthInterceptor auth, UnaryResponder responses, LongLivedCalls longLived) {
        this.connections = connections;
        this.auth = auth;
        this.responses = responses;
        this.longLived = longLived;
    }

    /** Returns a copy of the service in which this class handles its calls. */
    public ServerServiceDefinition in(ServerServiceDefinition service) {
        RawMethods methods = new RawMethods(service);
        ServerCallHandler<KeepConnectionRequest, KeepConnectionResponse> keep = (call, headers) ->
                KeepConnectionStream.start(call, auth.currentSession().connections(), connections, responses.loop());
        var stream = MessageQueueServiceGrpc.getKeepConnectionMethod();
        methods.replace(
                stream,
                stream.getRequestMarshaller(),
                stream.getResponseMarshaller(),
                (call, headers) -> longLived.interceptCall(call, headers, keep));
        methods.replace(
                MessageQueueServiceGrpc.getCloseConnectionMethod(),
                handler(
                        (session, request) -> session.close(request.getConnectionId()),
                        done -> CloseConnectionResponse.getDefaultInstance()));
        methods.replace(
                MessageQueueServiceGrpc.getAcquireClaimMethod(),
                handler(
                        (session, request) -> session.acquire(fromProto(request)),
                        claim -> AcquireClaimResponse.newBuilder()
                                .setName(claim.name())
                                .setConsumerIdPrefix(claim.consumerIdPrefix())
                                .build()));
        methods.replace(
                MessageQueueServiceGrpc.getReleaseClaimMethod(),
                handler(
                        (session, request) -> session.release(request.getConnectionId(), request.getClaimId()),
                        done -> ReleaseClaimResponse.getDefaultInstance()));
        methods.replace(
                MessageQueueServiceGrpc.getUnsubscribeMethod(),
                handler(
                        (session, request) -> session.unsubscribe(request.getConsumerGroup()),
                        done -> UnsubscribeResponse.getDefaultInstance()));
        methods.replace(
                MessageQueueServiceGrpc.getEnsureDestinationMethod(),
                handler(
                        (session, request) -> session.ensureDestination(
                                request.getName(),
                                request.getUnescapedName(),
                                request.getQueue(),
                                request.getCreate(),
                                request.getMaxAttempts()),
                        done -> EnsureDestinationResponse.getDefaultInstance()));
        return methods.build();
    }

    private <Q, R, A> ServerCalls.UnaryMethod<Q, A> handler(
            BiFunction<ConnectionSession, Q, CompletableFuture<R>> call, Function<R, A> toProto) {
        return (request, caller) ->
                responses.send(caller, () -> call.apply(auth.currentSession().connections(), request), toProto);
    }

    private static ClaimRequest fromProto(AcquireClaimRequest request) {
        Claim.Kind kind = switch (request.getKind()) {
            case KIND_UNSPECIFIED, UNRECOGNIZED ->
                throw Bounds.invalid("kind", "must name a kind of claim, such as CLIENT_ID");
            default -> Claim.Kind.valueOf(request.getKind().name());
        };
        return ClaimRequest.of(
                request.getConnectionId(),
                request.getClaimId(),
                kind,
                request.getName(),
                request.getTopic(),
                request.getSelector(),
                request.getMaxAttempts());
    }
}
