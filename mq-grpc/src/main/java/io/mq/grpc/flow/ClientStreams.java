package io.mq.grpc.flow;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.function.Function;

/**
 * Provides two HTTP/2 features of a client connection that gRPC does not expose: detecting that the client has read
 * part of a message, and resetting a stream to discard its unsent data.
 *
 * <p>Confined to the connection's event loop.
 */
final class ClientStreams {

    private final Channel connection;
    private final LargeSendBudget.Connection budget;

    /** Null until the connection's first call that may send large messages. */
    private Http2Connection.PropertyKey outboundKey;

    ClientStreams(Channel connection, LargeSendBudget.Connection budget) {
        this.budget = budget;
        this.connection = connection;
    }

    /**
     * Creates the outbound flow control for a call that is starting.
     *
     * @param opener receives an action that resets the call's stream. Closing the call with a status would not free
     *     memory, because the status is queued behind the message that the client is not reading.
     */
    OutboundFlow open(Function<Runnable, OutboundFlow> opener) {
        ChannelHandlerContext context = connection.pipeline().context(Http2ConnectionHandler.class);
        Http2ConnectionHandler http2 = (Http2ConnectionHandler) context.handler();
        if (outboundKey == null) {
            outboundKey = http2.connection().newKey();
            http2.decoder().frameListener(new WindowUpdateListener(http2));
        }
        // gRPC starts a call while it reads the call's headers, so the newest stream belongs to this call.
        int stream = http2.connection().remote().lastStreamCreated();
        OutboundFlow outbound = opener.apply(() -> connection.eventLoop().execute(() -> reset(context, http2, stream)));
        http2.connection().stream(stream).setProperty(outboundKey, outbound);
        return outbound;
    }

    private static void reset(ChannelHandlerContext context, Http2ConnectionHandler http2, int stream) {
        var unused = http2.resetStream(context, stream, Http2Error.ENHANCE_YOUR_CALM.code(), context.newPromise());
        context.flush();
    }

    /** Listens for HTTP/2 window updates, which show that the client has read data from a stream. */
    private final class WindowUpdateListener extends Http2FrameListenerDecorator {

        private final Http2Connection streams;

        WindowUpdateListener(Http2ConnectionHandler http2) {
            super(http2.decoder().frameListener());
            this.streams = http2.connection();
        }

        @Override
        public void onWindowUpdateRead(ChannelHandlerContext context, int id, int bytes) throws Http2Exception {
            Http2Stream stream = streams.stream(id);
            OutboundFlow outbound = stream == null ? null : stream.getProperty(outboundKey);
            if (outbound != null) {
                outbound.moved();
            }
            super.onWindowUpdateRead(context, id, bytes);
        }
    }

    LargeSendBudget.Connection budget() {
        return budget;
    }

    Channel socket() {
        return connection;
    }
}
