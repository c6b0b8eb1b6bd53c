package io.mq.grpc.transport;

import io.mq.core.capacity.Capacity;
import io.mq.core.capacity.Holder;
import io.mq.core.capacity.Permits;
import io.mq.core.memory.MemoryAccount;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/**
 * Closes newly accepted connections that exceed the connection limit or the memory budget for connections. gRPC has no
 * such limit. This handler runs in the listening channel ahead of gRPC, so a rejected connection costs almost nothing.
 */
@Sharable
public final class ConnectionLimit extends ChannelInboundHandlerAdapter {

    private static final Logger LOG = System.getLogger(ConnectionLimit.class.getName());

    /** The measured heap size of an idle connection without TLS. */
    public static final int CONNECTION_BYTES = 6 << 10;

    private final MemoryAccount memory;
    private final Permits connections;

    public ConnectionLimit(int connectionsMax, MemoryAccount memory) {
        this.memory = memory;
        this.connections = new Permits(
                memory.capacities(),
                Capacity.ofSetting("mq.grpc.connections-max", "gRPC connections", "reuse or close connections,"),
                connectionsMax);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        Channel connection = (Channel) accepted;
        Holder host = Holder.host(connection.remoteAddress(), 1);
        if (!connections.tryAcquire(host)) {
            connection.unsafe().closeForcibly();
            return;
        }
        // Reserve the last eighth of the budget for calls on connections that are already open.
        if (!memory.tryAcquire(CONNECTION_BYTES, memory.limit() / 8 * 7)) {
            connections.release(host);
            LOG.log(Level.DEBUG, "Refused a connection: {0}", memory.refusal().getMessage());
            connection.unsafe().closeForcibly();
            return;
        }
        connection.closeFuture().addListener(closed -> {
            connections.release(host);
            memory.release(CONNECTION_BYTES);
        });
        context.fireChannelRead(connection);
    }
}
