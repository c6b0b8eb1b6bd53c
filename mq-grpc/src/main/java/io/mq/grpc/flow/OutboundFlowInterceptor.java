package io.mq.grpc.flow;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCall.Listener;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.mq.grpc.flow.ClientStreams.CallStream;
import io.mq.grpc.wire.CallOrigin;
import io.mq.proto.MessageQueueServiceGrpc;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.SocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * An interceptor that gives each call an {@link OutboundFlow} and charges its responses to the {@link SendBuffers}.
 * Frequent calls with small responses are exempt.
 *
 * <p>Flow control needs the Netty channel of a call, which gRPC does not expose. This class is therefore also installed
 * as a Netty handler on the listening channel, where it records each accepted connection.
 */
@Sharable
public final class OutboundFlowInterceptor extends ChannelInboundHandlerAdapter implements ServerInterceptor {

    private static final Context.Key<OutboundFlow> OUTBOUND_FLOW = Context.key("outbound-flow");

    /**
     * The methods that are exempt from outbound flow control, because they are called often and have small responses.
     * PublishStream has its own flow control: it stops reading requests while too many results are unsent.
     */
    private static final Set<String> SMALL_RESPONSE_METHODS = Set.of(
            MessageQueueServiceGrpc.getPublishMethod().getFullMethodName(),
            MessageQueueServiceGrpc.getPublishBatchMethod().getFullMethodName(),
            MessageQueueServiceGrpc.getPublishStreamMethod().getFullMethodName(),
            MessageQueueServiceGrpc.getPrepareTransactionMethod().getFullMethodName(),
            MessageQueueServiceGrpc.getDecideTransactionMethod().getFullMethodName(),
            MessageQueueServiceGrpc.getCommitOffsetMethod().getFullMethodName());

    private record Ends(SocketAddress local, SocketAddress remote) {}

    private final LargeSendBudget budget;
    private final SendBuffers buffers;
    private final Map<Ends, ClientStreams> connections = new ConcurrentHashMap<>();

    public OutboundFlowInterceptor(LargeSendBudget budget, SendBuffers buffers) {
        this.buffers = buffers;
        this.budget = budget;
    }

    /** Returns the outbound flow control of the current call. */
    public static OutboundFlow ofCurrentCall() {
        return OUTBOUND_FLOW.get();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        Channel connection = (Channel) accepted;
        Ends ends = new Ends(connection.localAddress(), connection.remoteAddress());
        ClientStreams streams = new ClientStreams(connection, budget.connection());
        connections.put(ends, streams);
        connection.closeFuture().addListener(closed -> connections.remove(ends, streams));
        context.fireChannelRead(connection);
    }

    @Override
    public <Q, A> Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (SMALL_RESPONSE_METHODS.contains(call.getMethodDescriptor().getFullMethodName())) {
            return next.startCall(call, headers);
        }
        ClientStreams streams = streams(call.getAttributes());
        if (streams == null) {
            // The connection is already closed, so gRPC ends the call and there is no stream to reset.
            return start(
                    Context.current(),
                    call,
                    headers,
                    next,
                    new OutboundFlow(budget.connection(), buffers, call, () -> {}));
        }
        CallStream stream = streams.starting();
        OutboundFlow outbound = new OutboundFlow(streams.budget(), buffers, call, stream::reset);
        stream.reportReadsTo(outbound);
        Context context = Context.current();
        ConsumerPeer peer =
                new ConsumerPeer(streams, headers.containsKey(CallOrigin.FORWARDED_BY), context.getDeadline());
        if (CallOrigin.isConsumer(call)) {
            stream.reportResetTo(peer);
            context = context.withValue(ConsumerPeer.KEY, peer);
        }
        return new SimpleForwardingServerCallListener<>(start(context, call, headers, next, outbound)) {
            @Override
            public void onCancel() {
                peer.cancelled();
                stream.cancelled();
                super.onCancel();
            }
        };
    }

    private <Q, A> Listener<Q> start(
            Context context,
            ServerCall<Q, A> call,
            Metadata headers,
            ServerCallHandler<Q, A> next,
            OutboundFlow outbound) {
        SendBuffers.Call<Q, A> charged = buffers.charge(call, outbound, OpenCalls.sentBytesOfCurrentCall());
        return charged.wrapListener(
                Contexts.interceptCall(context.withValue(OUTBOUND_FLOW, outbound), charged, headers, next));
    }

    /** Returns the Netty channel of a connection, or empty if the connection is closed. */
    public Optional<Channel> socket(Attributes transport) {
        return Optional.ofNullable(streams(transport)).map(ClientStreams::socket);
    }

    private ClientStreams streams(Attributes transport) {
        return connections.get(new Ends(
                transport.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR), transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)));
    }

    /** Returns the stream of a call that is starting, or empty if its connection is closed. */
    Optional<CallStream> streamOf(ServerCall<?, ?> call) {
        return Optional.ofNullable(streams(call.getAttributes())).map(ClientStreams::starting);
    }
}
