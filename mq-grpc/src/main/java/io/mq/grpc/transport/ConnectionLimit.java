package io.mq.grpc.transport;

import io.mq.core.memory.MemoryAccount;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ServerChannel;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Closes newly accepted connections that exceed the connection limit or the memory budget for connections. gRPC has no
 * such limit. This handler runs in the listening channel ahead of gRPC, so a rejected connection costs almost nothing.
 */
@Sharable
public final class ConnectionLimit extends ChannelInboundHandlerAdapter {

    private static final Logger LOG = System.getLogger(ConnectionLimit.class.getName());

    /** The measured heap size of an idle connection without TLS. */
    public static final int CONNECTION_BYTES = 6 << 10;

    private final int connectionsMax;
    private final MemoryAccount memory;
    private final AtomicInteger connections = new AtomicInteger();

    public ConnectionLimit(int connectionsMax, MemoryAccount memory) {
        this.memory = memory;
        this.connectionsMax = connectionsMax;
    }

    /** Wraps a factory of listening channels, so that all its channels share this limit. */
    public ChannelFactory<ServerChannel> applyTo(ChannelFactory<? extends ServerChannel> channels) {
        return () -> {
            ServerChannel channel = channels.newChannel();
            channel.pipeline().addFirst(this);
            return channel;
        };
    }

    int connections() {
        return connections.get();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        Channel connection = (Channel) accepted;
        if (connections.incrementAndGet() > connectionsMax) {
            connections.decrementAndGet();
            LOG.log(
                    Level.DEBUG,
                    "Refused a connection: {0} are open, which is the limit set by mq.grpc.connections-max",
                    connectionsMax);
            connection.unsafe().closeForcibly();
            return;
        }
        // Reserve the last eighth of the budget for calls on connections that are already open.
        if (!memory.tryAcquire(CONNECTION_BYTES, memory.limit() / 8 * 7)) {
            connections.decrementAndGet();
            LOG.log(Level.DEBUG, "Refused a connection: {0}", memory.refusal().getMessage());
            connection.unsafe().closeForcibly();
            return;
        }
        connection.closeFuture().addListener(closed -> {
            connections.decrementAndGet();
            memory.release(CONNECTION_BYTES);
        });
        context.fireChannelRead(connection);
    }
}
