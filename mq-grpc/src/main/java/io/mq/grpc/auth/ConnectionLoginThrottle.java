package io.mq.grpc.auth;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Throttles a connection that has sent only failed logins: stops reading from it, and closes it after a delay.
 * Rejecting each attempt would cost the server as much as serving a call. Closing immediately would only make the
 * attacker reconnect, which costs a handshake.
 *
 * <p>Confined to the connection's event loop.
 */
public final class ConnectionLoginThrottle extends ChannelOutboundHandlerAdapter {

    /**
     * The number of distinct wrong credentials that triggers the throttle. A person tries far fewer on one connection,
     * and a program with an outdated password always sends the same one.
     */
    public static final int FAILED_LOGINS_MAX = 20;

    /**
     * How long a throttled connection stays open. Equals the longest time that the server makes a client address wait
     * between password attempts.
     */
    static final Duration SILENCE = Duration.ofSeconds(30);

    private final Channel socket;

    /** The hash codes of the rejected credentials. */
    private final Set<Integer> failedLogins = new HashSet<>();

    /**
     * Whether any call on this connection was accepted. The connection is then never throttled, because it may belong
     * to a proxy that mixes an attacker's calls with legitimate ones.
     */
    private boolean hasServed;

    /** The scheduled close. Null unless the connection is being throttled. */
    private Future<?> closing;

    ConnectionLoginThrottle(Channel socket) {
        this.socket = socket;
    }

    void refused(String authorization) {
        if (hasServed || closing != null || !socket.isActive()) {
            return;
        }
        failedLogins.add(authorization.hashCode());
        if (failedLogins.size() >= FAILED_LOGINS_MAX) {
            socket.config().setAutoRead(false);
            // Close from the head of the pipeline to bypass the HTTP/2 handler, which would wait for open calls.
            ChannelHandlerContext first = socket.pipeline().addFirst(this).context(this);
            Future<?> timer = socket.eventLoop()
                    .schedule(
                            () -> {
                                var unused = first.close();
                            },
                            SILENCE.toNanos(),
                            TimeUnit.NANOSECONDS);
            socket.closeFuture().addListener(closed -> timer.cancel(false));
            closing = timer;
        }
    }

    /**
     * Records an accepted call and lifts the throttle. The throttle may have started while the call's password was
     * being checked.
     */
    void served() {
        hasServed = true;
        if (closing != null && closing.cancel(false)) {
            closing = null;
            socket.pipeline().remove(this);
            socket.config().setAutoRead(true);
        }
    }

    /** Ignores read requests, which the TLS and HTTP/2 handlers issue even when auto-read is off. */
    @Override
    public void read(ChannelHandlerContext context) {}
}
