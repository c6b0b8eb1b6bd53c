package io.mq.cluster.ratisfixes;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;

/**
 * Keeps a rolled-back node out of elections and quorums. Each vote request and each reply carries the progress mark that
 * the sender remembers of the recipient. The recipient compares it before Ratis sees the message, so no vote is cast or
 * counted before the comparison, and no election waits for one.
 */
public final class RollbackGuard {

    /** A protobuf field number that Ratis does not use. Versions of mq up to 0.5.0 neither send nor read the field. */
    private static final int MARK_FIELD = 10_001;

    private static final String PARAMETER = RollbackGuard.class.getName();

    private final RollbackCheck check;

    private RollbackGuard(RollbackCheck check) {
        this.check = check;
    }

    /** Guards the server that is built with these parameters. */
    public static void install(Parameters parameters, RollbackCheck check) {
        parameters.put(PARAMETER, new RollbackGuard(check), RollbackGuard.class);
    }

    static Optional<RollbackGuard> find(Parameters parameters) {
        return Optional.ofNullable(parameters).map(given -> given.get(PARAMETER, RollbackGuard.class));
    }

    /** Wraps the server that receives the requests of other nodes. */
    RaftServer incoming(RaftServer server) {
        return proxy(RaftServer.class, (proxy, method, arguments) -> {
            if (arguments != null && arguments[0] instanceof RequestVoteRequestProto request) {
                return vote(server, request);
            }
            if (arguments != null && arguments[0] instanceof Message) {
                check.requireCurrent();
            }
            return forward(server, method, arguments);
        });
    }

    /** Wraps the transport that sends requests to other nodes. */
    GrpcServices outgoing(GrpcServices transport) {
        return proxy(GrpcServices.class, new Outgoing(this, transport));
    }

    /** Returns a server's transport without the wrapper, for code that needs its class. */
    static GrpcServicesImpl transportOf(RaftServer server) {
        RaftServerRpc rpc = server.getServerRpc();
        return rpc instanceof GrpcServicesImpl plain
                ? plain
                : (GrpcServicesImpl) ((Outgoing) Proxy.getInvocationHandler(rpc)).transport;
    }

    private record Outgoing(RollbackGuard guard, GrpcServices transport) implements InvocationHandler {
        @Override
        public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
            return arguments != null && arguments[0] instanceof RequestVoteRequestProto request
                    ? guard.askForVote(transport, request)
                    : forward(transport, method, arguments);
        }
    }

    private RequestVoteReplyProto vote(RaftServer server, RequestVoteRequestProto request) throws IOException {
        check.compare(voter(request), markIn(request), candidate(request));
        return counted(request, server.requestVote(request)).toBuilder()
                .mergeUnknownFields(markOf(candidate(request)))
                .build();
    }

    private RequestVoteReplyProto askForVote(GrpcServices transport, RequestVoteRequestProto request)
            throws IOException {
        check.requireCurrent();
        RequestVoteReplyProto reply = transport.requestVote(
                request.toBuilder().mergeUnknownFields(markOf(voter(request))).build());
        check.compare(candidate(request), markIn(reply), voter(request));
        return counted(request, reply);
    }

    private RequestVoteReplyProto counted(RequestVoteRequestProto request, RequestVoteReplyProto reply) {
        if (!request.getPreVote() && reply.getServerReply().getSuccess()) {
            check.voted();
        }
        return reply;
    }

    private static String candidate(RequestVoteRequestProto request) {
        return request.getServerRequest().getRequestorId().toStringUtf8();
    }

    private static String voter(RequestVoteRequestProto request) {
        return request.getServerRequest().getReplyId().toStringUtf8();
    }

    private UnknownFieldSet markOf(String peerId) {
        return UnknownFieldSet.newBuilder()
                .mergeLengthDelimitedField(MARK_FIELD, ByteString.copyFrom(check.markOf(peerId)))
                .build();
    }

    private static byte[] markIn(Message message) {
        List<ByteString> values =
                message.getUnknownFields().getField(MARK_FIELD).getLengthDelimitedList();
        return values.isEmpty() ? new byte[0] : values.get(0).toByteArray();
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static Object forward(Object target, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
