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
 * What gRPC does not show of a client's connection: when a client takes some of a message, and how to end a call with
 * all that waits for its socket.
 *
 * <p>Confined to the thread that serves the connection.
 */
final class ClientStreams {

    private final Channel connection;
    private final SendRoom.Connection room;

    /** Null until there was a call that may send large messages. */
    private Http2Connection.PropertyKey outletKey;

    ClientStreams(Channel connection, SendRoom.Connection room) {
        this.room = room;
        this.connection = connection;
    }

    /**
     * Opens the outlet of a call that is just starting.
     *
     * @param opener is given what resets the call's stream. To end the call with a status is not enough: that comes
     *     behind the message, which stays in memory until the client reads it.
     */
    Outlet open(Function<Runnable, Outlet> opener) {
        ChannelHandlerContext context = connection.pipeline().context(Http2ConnectionHandler.class);
        Http2ConnectionHandler http2 = (Http2ConnectionHandler) context.handler();
        if (outletKey == null) {
            outletKey = http2.connection().newKey();
            http2.decoder().frameListener(new Takings(http2));
        }
        // A call starts while its headers are read.
        int stream = http2.connection().remote().lastStreamCreated();
        Outlet outlet = opener.apply(() -> connection.eventLoop().execute(() -> reset(context, http2, stream)));
        http2.connection().stream(stream).setProperty(outletKey, outlet);
        return outlet;
    }

    private static void reset(ChannelHandlerContext context, Http2ConnectionHandler http2, int stream) {
        var written = http2.resetStream(context, stream, Http2Error.ENHANCE_YOUR_CALM.code(), context.newPromise());
        context.flush();
    }

    /** Hears from clients that they have taken something: they open their windows again. */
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
