package io.mq.cluster.ratisfixes;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.thirdparty.com.google.common.base.Throwables;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.function.CheckedSupplier;

/**
 * Wraps the Ratis server to intercept the requests from other nodes. The wrapper
 * {@linkplain AppendSequencer orders appends}, applies the {@link RollbackGuard}, and rejects requests while a log is
 * opening or closing.
 *
 * <p>The wrapper also rejects requests addressed to a different peer id, which Ratis does not check. This matters
 * when a node loses its data and restarts at the same address with a new peer id. The leader keeps sending requests for
 * the old peer id until the Raft configuration has changed. If the new replica accepted those requests, it would start
 * an election before it is a voter, be rejected, and shut down.
 */
public final class GuardedServer {

    private GuardedServer() {}

    public static RaftServer of(RaftServer server) {
        return of(server, Optional.empty());
    }

    static RaftServer of(RaftServer server, Optional<RollbackGuard> rollbacks) {
        return (RaftServer) Proxy.newProxyInstance(
                RaftServer.class.getClassLoader(), new Class<?>[] {RaftServer.class}, (proxy, method, arguments) -> {
                    Optional<RaftRpcRequestProto> header =
                            arguments != null && arguments.length == 1 ? header(arguments[0]) : Optional.empty();
                    if (header.isEmpty()) {
                        return invoke(server, method, arguments);
                    }
                    CheckedSupplier<Object, IOException> handler =
                            () -> guard(server, recipient(server, header.get()), method, arguments[0]);
                    return rollbacks.isPresent() ? rollbacks.get().incoming(arguments[0], handler) : handler.get();
                });
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The proxy returns the future to its caller.
    private static Object guard(RaftServer server, Division replica, Method method, Object request) throws IOException {
        if (!(replica.getStateMachine() instanceof ReplicationHooks hooks)) {
            return invoke(server, method, request);
        }
        if (!hooks.isTakingRequests()) {
            throw new IOException("the log of replica %s is not open".formatted(server.getId()));
        }
        if (hooks instanceof HistoryGuard.Owner owner) {
            owner.historyGuard().check(request);
        }
        if (request instanceof AppendEntriesRequestProto sent
                && method.getName().equals("appendEntriesAsync")) {
            return append(server, replica, hooks.appends(), sent);
        }
        if (request instanceof StartLeaderElectionRequestProto
                || (request instanceof RequestVoteRequestProto vote && !vote.getPreVote())) {
            return hooks.appends().whenLogIsComplete(() -> invoke(server, method, request));
        }
        if (request instanceof InstallSnapshotRequestProto sent) {
            return hooks.snapshotRequests().install(server, replica, hooks, sent);
        }
        return invoke(server, method, request);
    }

    private static CompletableFuture<AppendEntriesReplyProto> append(
            RaftServer server, Division replica, AppendSequencer appends, AppendEntriesRequestProto sent)
            throws IOException {
        if (sent.getEntriesCount() == 0) {
            return appends.append(server, replica, sent);
        }
        AppendEntriesRequestProto logged = asLogged(sent, replica.getStateMachine());
        CompletableFuture<AppendEntriesReplyProto> reply = appends.append(server, replica, logged);
        // For every chunk of a large entry except the last, Ratis gets a request without entries and replies as if to a
        // heartbeat. Clear the heartbeat flag, because the leader expects the reply to an append.
        return logged.getEntriesCount() > 0
                ? reply
                : reply.thenApply(each -> each.toBuilder().setIsHearbeat(false).build());
    }

    private static AppendEntriesRequestProto asLogged(AppendEntriesRequestProto sent, StateMachine replica)
            throws IOException {
        AppendEntriesRequestProto rest = replica instanceof LargeContents.Owner owner
                ? owner.largeContents().store(sent)
                : sent;
        return replica instanceof Payloads.StoragePolicy policy && policy.storesPayloadsSeparately()
                ? Payloads.separated(rest)
                : rest;
    }

    static Object invoke(Object target, Method method, Object... arguments) throws IOException {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            Throwables.throwIfUnchecked(e.getCause());
            throw IOUtils.asIOException(e.getCause());
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Division recipient(RaftServer server, RaftRpcRequestProto header) throws IOException {
        RaftPeerId self = server.getId();
        if (!ChunkedEntrySender.isFor(header.getReplyId(), self.toByteString())) {
            throw new IOException("replica %s is gone; %s is at its address now"
                    .formatted(header.getReplyId().toStringUtf8(), self));
        }
        return server.getDivision(ProtoUtils.toRaftGroupId(header.getRaftGroupId()));
    }

    /** Returns the header of a replica-to-replica request, or empty for any other argument. */
    private static Optional<RaftRpcRequestProto> header(Object argument) {
        return switch (argument) {
            case AppendEntriesRequestProto request -> Optional.of(request.getServerRequest());
            case RequestVoteRequestProto request -> Optional.of(request.getServerRequest());
            case InstallSnapshotRequestProto request -> Optional.of(request.getServerRequest());
            case StartLeaderElectionRequestProto request -> Optional.of(request.getServerRequest());
            case ReadIndexRequestProto request -> Optional.of(request.getServerRequest());
            case null, default -> Optional.empty();
        };
    }
}
