package io.mq.grpc;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCall.Listener;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.mq.proto.MessageQueueServiceGrpc;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ServerChannel;
import java.net.SocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Gives an {@link Outlet} to each call that may send much, and charges it to the {@link SendBuffers}; other calls pay nothing. gRPC does not tell which
 * connection a call came over, so this sits in the listening channel as well, and remembers who was accepted.
 */
@Sharable
final class Outlets extends ChannelInboundHandlerAdapter implements ServerInterceptor {

    private static final Context.Key<Outlet> OUTLET = Context.key("outlet");

    /** The frequent calls with small answers. A publish stream reads no further while its results wait. */
    private static final Set<String> SMALL_ANSWERS = Set.of(
            MessageQueueServiceGrpc.getPublishMethod().getFullMethodName(),
            MessageQueueServiceGrpc.getPublishBatchMethod().getFullMethodName(),
            MessageQueueServiceGrpc.getPublishStreamMethod().getFullMethodName(),
            MessageQueueServiceGrpc.getCommitOffsetMethod().getFullMethodName());

    private record Ends(SocketAddress local, SocketAddress remote) {}

    private final SendRoom room;
    private final SendBuffers buffers;
    private final Map<Ends, ClientStreams> connections = new ConcurrentHashMap<>();

    Outlets(SendRoom room, SendBuffers buffers) {
        this.buffers = buffers;
        this.room = room;
    }

    /** The outlet of the call on this thread. */
    static Outlet ofCurrentCall() {
        return OUTLET.get();
    }

    /** Listening channels whose connections are known here. */
    ChannelFactory<ServerChannel> applyTo(ChannelFactory<? extends ServerChannel> channels) {
        return () -> {
            ServerChannel channel = channels.newChannel();
            channel.pipeline().addFirst(this);
            return channel;
        };
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        Channel connection = (Channel) accepted;
        Ends ends = new Ends(connection.localAddress(), connection.remoteAddress());
        ClientStreams streams = new ClientStreams(connection, room.connection());
        connections.put(ends, streams);
        connection.closeFuture().addListener(closed -> connections.remove(ends, streams));
        context.fireChannelRead(connection);
    }

    @Override
    public <Q, A> Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (SMALL_ANSWERS.contains(call.getMethodDescriptor().getFullMethodName())) {
            return next.startCall(call, headers);
        }
        Outlet outlet = outlet(call);
        SendBuffers.Call<Q, A> charged = buffers.charge(call, outlet, OpenCalls.sentBytesOfCurrentCall());
        return charged.listenedToBy(
                Contexts.interceptCall(Context.current().withValue(OUTLET, outlet), charged, headers, next));
    }

    /** The socket of a connection; empty once it is closed. */
    Optional<Channel> socket(Attributes transport) {
        return Optional.ofNullable(streams(transport)).map(ClientStreams::socket);
    }

    private ClientStreams streams(Attributes transport) {
        return connections.get(new Ends(
                transport.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR), transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)));
    }

    private Outlet outlet(ServerCall<?, ?> call) {
        ClientStreams streams = streams(call.getAttributes());
        // A connection that is closed ends its calls by itself.
        return streams == null
                ? new Outlet(room.connection(), buffers, call, () -> {})
                : streams.open(reset -> new Outlet(streams.room(), buffers, call, reset));
    }
}
