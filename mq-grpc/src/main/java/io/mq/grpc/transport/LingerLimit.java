package io.mq.grpc.transport;

import io.netty.channel.Channel;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.concurrent.TimeUnit;

/**
 * Closes a socket that stays open although the server has sent GOAWAY and the last stream has ended. After a keepalive
 * timeout, gRPC ends the streams but leaves the socket open, so a dead client would count as connected indefinitely.
 */
public final class LingerLimit extends Http2ConnectionAdapter {

    /** Leaves time for an orderly close. */
    private static final long LINGER_MILLIS = 1_000;

    private final Channel socket;
    private final Http2Connection connection;

    private LingerLimit(Channel socket, Http2Connection connection) {
        this.socket = socket;
        this.connection = connection;
    }

    /** Must run on the socket's event loop, after the HTTP/2 handshake. */
    public static void applyTo(Channel socket) {
        Http2Connection connection =
                socket.pipeline().get(Http2ConnectionHandler.class).connection();
        connection.addListener(new LingerLimit(socket, connection));
    }

    @Override
    public void onStreamClosed(Http2Stream stream) {
        if (isLingering()) {
            var _ = socket.eventLoop().schedule(this::closeIfLingering, LINGER_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void closeIfLingering() {
        if (isLingering()) {
            // Bypass the HTTP/2 handler, which would wait until its last frames are written.
            socket.unsafe().close(socket.newPromise());
        }
    }

    private boolean isLingering() {
        return connection.goAwaySent() && connection.numActiveStreams() == 0 && socket.isActive();
    }
}
