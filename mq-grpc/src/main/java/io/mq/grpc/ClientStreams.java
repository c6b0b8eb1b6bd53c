package io.mq.grpc;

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
    private final SendRoom.Connection room;

    /** Null until the connection's first call that may send large messages. */
    private Http2Connection.PropertyKey outletKey;

    ClientStreams(Channel connection, SendRoom.Connection room) {
        this.room = room;
        this.connection = connection;
    }

    /**
     * Creates the outbound flow control for a call that is starting.
     *
     * @param opener receives an action that resets the call's stream. Closing the call with a status would not free
     *     memory, because the status is queued behind the message that the client is not reading.
     */
    Outlet open(Function<Runnable, Outlet> opener) {
        ChannelHandlerContext context = connection.pipeline().context(Http2ConnectionHandler.class);
        Http2ConnectionHandler http2 = (Http2ConnectionHandler) context.handler();
        if (outletKey == null) {
            outletKey = http2.connection().newKey();
            http2.decoder().frameListener(new Takings(http2));
        }
        // gRPC starts a call while it reads the call's headers, so the newest stream belongs to this call.
        int stream = http2.connection().remote().lastStreamCreated();
        Outlet outlet = opener.apply(() -> connection.eventLoop().execute(() -> reset(context, http2, stream)));
        http2.connection().stream(stream).setProperty(outletKey, outlet);
        return outlet;
    }

    private static void reset(ChannelHandlerContext context, Http2ConnectionHandler http2, int stream) {
        var unused = http2.resetStream(context, stream, Http2Error.ENHANCE_YOUR_CALM.code(), context.newPromise());
        context.flush();
    }

    /** Listens for HTTP/2 window updates, which show that the client has read data from a stream. */
    private final class Takings extends Http2FrameListenerDecorator {

        private final Http2Connection streams;

        Takings(Http2ConnectionHandler http2) {
            super(http2.decoder().frameListener());
            this.streams = http2.connection();
        }

        @Override
        public void onWindowUpdateRead(ChannelHandlerContext context, int id, int bytes) throws Http2Exception {
            Http2Stream stream = streams.stream(id);
            Outlet outlet = stream == null ? null : stream.getProperty(outletKey);
            if (outlet != null) {
                outlet.moved();
            }
            super.onWindowUpdateRead(context, id, bytes);
        }
    }

    SendRoom.Connection room() {
        return room;
    }

    Channel socket() {
        return connection;
    }
}
