package io.mq.grpc.forward;

import com.google.protobuf.DescriptorProtos.MethodOptions.IdempotencyLevel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.mq.core.broker.Router;
import io.mq.core.cluster.Leadership;
import io.mq.core.cluster.NodeAddresses;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.grpc.wire.StatusMapping;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Forwards the calls of one client connection to one shard's leader. Each client connection gets its own connection to
 * the leader, because the leader limits calls and stream resets per connection. If clients shared a connection, one of
 * them could exhaust those limits for everyone.
 *
 * <p>Confined to the client connection's event loop, which also serves the connection to the leader.
 */
final class LeaderConnection {

    /** How long in-flight calls may wait for a response after a leader change or the start of a shutdown. */
    private static final Duration GRACE_PERIOD = Duration.ofMillis(300);

    private final Forwarding forwarding;
    private final Leadership leadership;
    private final EventLoop loop;

    /** The link to the current leader. Null until a call is forwarded to that leader. */
    private Link link;

    /** All open links, including those to former leaders. */
    private final Set<Link> links = new HashSet<>();

    /**
     * The calls waiting for a leader or for a connection to it, oldest first, with their {@code nanoTime} of arrival.
     */
    private final Map<ForwardedCall, Long> waiting = new LinkedHashMap<>();

    private final Set<ForwardedCall> reached = new LinkedHashSet<>();

    private boolean isTimerSet;

    /** The error with which new calls are rejected. Null while calls are accepted. */
    private StatusRuntimeException closeReason;

    /** A gRPC channel to one leader. */
    record Link(NodeAddresses leader, ManagedChannel channel) {

        /**
         * Returns whether a call ended because the connection was lost, rather than with a status sent by the leader.
         */
        static boolean isConnectionLoss(Status status, Metadata trailers) {
            return status.getCode() == Code.UNAVAILABLE && !StatusMapping.hasDetails(trailers);
        }

        /** Returns the error for a call whose connection to the leader was lost. */
        StatusRuntimeException lost(MethodDescriptor<?, ?> method, String why) {
            String text = "the connection to node '%s' at %s was lost, and the outcome of the call is unknown: %s"
                    .formatted(leader.nodeId(), leader.grpc(), why);
            if (method.getType() != MethodType.UNARY) {
                // Send a plain UNAVAILABLE, as if the caller's own connection had broken. Adding an mq error reason
                // would tell the client that nothing was stored, which may be false.
                return Status.UNAVAILABLE.withDescription(text).asRuntimeException();
            }
            return StatusMapping.toException(
                    isReadOnly(method)
                            ? BrokerException.notLeading(text)
                            : BrokerException.of(Reason.OUTCOME_UNKNOWN, text));
        }

        /** Returns the error for a call that timed out before it could be sent to the leader. */
        StatusRuntimeException notConnected() {
            String why = channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE
                    ? "the connection or its TLS handshake failed"
                    : "no connection was ready within %d s, so a node or the network may be overloaded"
                            .formatted(Router.LEADER_WAIT.toSeconds());
            return StatusMapping.toException(BrokerException.notLeading(
                    "the leader, node '%s' at %s, cannot be reached from this node: %s; retry, or use another node"
                            .formatted(leader.nodeId(), leader.grpc(), why)));
        }

        private static boolean isReadOnly(MethodDescriptor<?, ?> method) {
            return method.getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier schema
                    && schema.getMethodDescriptor().getOptions().getIdempotencyLevel()
                            == IdempotencyLevel.NO_SIDE_EFFECTS;
        }
    }

    LeaderConnection(Forwarding forwarding, Leadership leadership, EventLoop loop) {
        this.forwarding = forwarding;
        this.leadership = leadership;
        this.loop = loop;
    }

    /** Returns the leadership of the shard that this connection forwards to. */
    Leadership leadership() {
        return leadership;
    }

    EventLoop loop() {
        return loop;
    }

    /** Runs the task on the client's event loop, immediately if that is the current thread. */
    void run(Runnable task) {
        if (loop.inEventLoop()) {
            task.run();
        } else {
            loop.execute(task);
        }
    }

    /** Routes a new call, or makes it wait if no leader is known. */
    void begin(ForwardedCall call) {
        if (closeReason != null) {
            call.endNow(closeReason);
            return;
        }
        if (!forwarding.tryWait()) {
            call.endNow(forwarding.busy());
            return;
        }
        waiting.put(call, System.nanoTime());
        route(call);
        if (!isTimerSet && !waiting.isEmpty()) {
            setTimer(Router.LEADER_WAIT.toNanos());
        }
    }

    private void route(ForwardedCall call) {
        if (leadership.isLeading()) {
            stopWaiting(call);
            call.serveLocally();
            return;
        }
        Optional<NodeAddresses> leader = leadership.otherLeader();
        if (leader.isEmpty()) {
            // A forwarded call waits too, because followers learn of a new leader before its first commit.
            return;
        }
        if (call.forwardedBy().isPresent()) {
            call.endNow(StatusMapping.toException(BrokerException.notLeading(
                    "this node is not the leader, but node '%s' forwarded the call to it; retry the call"
                            .formatted(call.forwardedBy().get()))));
        } else {
            call.forwardTo(linkTo(leader.get()));
        }
    }

    private void stopWaiting(ForwardedCall call) {
        if (waiting.remove(call) != null) {
            forwarding.endWait();
        }
    }

    private Link linkTo(NodeAddresses leader) {
        if (link == null || !link.leader().equals(leader)) {
            retire();
            link = new Link(leader, forwarding.connect(leader, loop));
            links.add(link);
        }
        return link;
    }

    /** Retries a call whose attempt failed before it reached the leader. */
    void retry(ForwardedCall call) {
        loop.execute(() -> {
            if (waiting.containsKey(call) && call.link() == null) {
                route(call);
            }
        });
    }

    /** Records that a call has reached the leader and is no longer waiting. */
    void reached(ForwardedCall call) {
        stopWaiting(call);
        reached.add(call);
    }

    void ended(ForwardedCall call) {
        stopWaiting(call);
        reached.remove(call);
    }

    /**
     * Reroutes the waiting calls and closes any link to a former leader. Must be called after every leadership change.
     */
    void leadershipChanged() {
        if (closeReason != null) {
            return;
        }
        Optional<NodeAddresses> leader = leadership.otherLeader();
        if (link != null && !leader.equals(Optional.of(link.leader()))) {
            retire();
        }
        for (ForwardedCall call : List.copyOf(waiting.keySet())) {
            if (call.link() == null || !call.link().equals(link)) {
                call.cancelAttempt();
                route(call);
            }
        }
    }

    /** Closes the link to the former leader. Its calls get a short time to finish, and then fail. */
    private void retire() {
        if (link == null) {
            return;
        }
        Link old = link;
        link = null;
        old.channel().shutdown();
        StatusRuntimeException reason =
                StatusMapping.toException(BrokerException.notLeading("node '%s' is no longer the leader; retry the call"
                        .formatted(old.leader().nodeId())));
        callsTo(old).forEach(call -> call.endLater(reason));
        afterGracePeriod(() -> endNow(old));
    }

    void afterGracePeriod(Runnable task) {
        var _ = loop.schedule(task, GRACE_PERIOD.toNanos(), TimeUnit.NANOSECONDS);
    }

    private List<ForwardedCall> callsTo(Link to) {
        return reached.stream().filter(call -> to.equals(call.link())).toList();
    }

    private void endNow(Link old) {
        callsTo(old)
                .forEach(call ->
                        call.endNow(old.lost(call.method(), "the node is no longer the leader and has not responded")));
        old.channel().shutdownNow();
        links.remove(old);
    }

    private void setTimer(long nanos) {
        isTimerSet = true;
        var _ = loop.schedule(this::expireWaitingCalls, nanos, TimeUnit.NANOSECONDS);
    }

    private void expireWaitingCalls() {
        isTimerSet = false;
        long now = System.nanoTime();
        for (Map.Entry<ForwardedCall, Long> call : List.copyOf(waiting.entrySet())) {
            long left = call.getValue() + Router.LEADER_WAIT.toNanos() - now;
            if (left > 0) {
                setTimer(left);
                return;
            }
            call.getKey().endNow(waitTimeoutError(call.getKey()));
        }
    }

    private static StatusRuntimeException waitTimeoutError(ForwardedCall call) {
        if (call.link() == null) {
            return StatusMapping.toException(Router.noLeader());
        }
        return call.link().notConnected();
    }

    /**
     * Starts the shutdown. Rejects new and waiting calls, and ends streams once their outstanding responses have been
     * relayed. Read-only calls are ended after a short delay, because they may be long polls.
     */
    void endAll(StatusRuntimeException reason) {
        refuse(reason);
        List.copyOf(reached).forEach(call -> call.endLater(reason));
        afterGracePeriod(() -> endReads(reason));
    }

    private void refuse(StatusRuntimeException reason) {
        closeReason = reason;
        List.copyOf(waiting.keySet()).forEach(call -> call.endNow(reason));
    }

    private void endReads(StatusRuntimeException reason) {
        reached.stream().filter(call -> Link.isReadOnly(call.method())).toList().forEach(call -> call.endNow(reason));
    }

    /** Ends all calls and closes all links. Called when the client disconnects or the server stops. */
    void close() {
        StatusRuntimeException reason = StatusMapping.toException(BrokerException.shuttingDown("use another node"));
        refuse(reason);
        List.copyOf(reached).forEach(call -> call.endNow(reason));
        links.forEach(open -> open.channel().shutdownNow());
        links.clear();
        link = null;
    }
}
