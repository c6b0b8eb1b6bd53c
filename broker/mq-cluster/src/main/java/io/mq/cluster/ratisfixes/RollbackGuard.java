package io.mq.cluster.ratisfixes;

import io.mq.cluster.upgrade.TooOldException;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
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
import org.apache.ratis.util.function.CheckedSupplier;

/**
 * Keeps a rolled-back node out of elections and quorums. Each vote request and each reply carries the progress mark that
 * the sender remembers of the recipient. The recipient compares it before Ratis sees the message, so no vote is cast or
 * counted before the comparison, and no election waits for one.
 */
public final class RollbackGuard {

    /** A protobuf field number that Ratis does not use. A message without it comes from a version before 0.6.0. */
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

    /** Checks a request from another node before and after {@code handler}, which passes it to Ratis. */
    Object incoming(Object request, CheckedSupplier<Object, IOException> handler) throws IOException {
        if (!(request instanceof RequestVoteRequestProto vote)) {
            check.requireCurrent();
            return handler.get();
        }
        check.compare(voter(vote), markIn(vote, candidate(vote)), candidate(vote));
        return counted(vote, (RequestVoteReplyProto) handler.get()).toBuilder()
                .mergeUnknownFields(markOf(candidate(vote)))
                .build();
    }

    /** Wraps the transport that sends requests to other nodes. */
    GrpcServices outgoing(GrpcServices transport) {
        return (GrpcServices) Proxy.newProxyInstance(
                GrpcServices.class.getClassLoader(),
                new Class<?>[] {GrpcServices.class},
                new Outgoing(this, transport));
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
        public Object invoke(Object proxy, Method method, Object[] arguments) throws IOException {
            return arguments != null && arguments[0] instanceof RequestVoteRequestProto request
                    ? guard.askForVote(transport, request)
                    : GuardedServer.invoke(transport, method, arguments);
        }
    }

    private RequestVoteReplyProto askForVote(GrpcServices transport, RequestVoteRequestProto request)
            throws IOException {
        check.requireCurrent();
        RequestVoteReplyProto reply = transport.requestVote(
                request.toBuilder().mergeUnknownFields(markOf(voter(request))).build());
        check.compare(candidate(request), markIn(reply, voter(request)), voter(request));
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

    private static byte[] markIn(Message message, String sender) throws TooOldException {
        List<ByteString> values =
                message.getUnknownFields().getField(MARK_FIELD).getLengthDelimitedList();
        if (values.isEmpty()) {
            throw new TooOldException(sender);
        }
        return values.get(0).toByteArray();
    }
}
