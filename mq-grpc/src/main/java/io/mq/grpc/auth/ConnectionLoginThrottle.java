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
 * Slows down password guessing. If a connection has many failed logins and no successful one, the server stops reading
 * from it and closes it after a delay.
 *
 * <p>The alternatives are more expensive. Rejecting an attempt costs as much as serving a call, and closing the
 * connection at once makes the attacker reconnect, which costs a handshake.
 *
 * <p>Confined to the connection's event loop.
 */
public final class ConnectionLoginThrottle extends ChannelOutboundHandlerAdapter {

    /**
     * The number of distinct wrong credentials that triggers the throttle. Legitimate clients stay below this limit: a
     * person mistypes only a few times, and a program with an outdated password repeats that one password.
     */
    public static final int FAILED_LOGINS_MAX = 20;

    /** How long a throttled connection stays open. Matches the longest backoff of the per-address login throttle. */
    static final Duration CLOSE_DELAY = Duration.ofSeconds(30);

    private final Channel socket;

    /** The hash codes of the rejected credentials. */
    private final Set<Integer> failedLogins = new HashSet<>();

    /**
     * Whether any call on this connection was accepted. Such a connection is never throttled. It may come from a proxy,
     * and throttling one attacker would then block all of the proxy's legitimate users.
     */
    private boolean hasSuccessfulLogin;

    /** The scheduled close. Null unless the connection is being throttled. */
    private Future<?> closing;

    ConnectionLoginThrottle(Channel socket) {
        this.socket = socket;
    }

    void loginFailed(String authorization) {
        if (hasSuccessfulLogin || closing != null || !socket.isActive()) {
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
                                var _ = first.close();
                            },
                            CLOSE_DELAY.toNanos(),
                            TimeUnit.NANOSECONDS);
            socket.closeFuture().addListener(closed -> timer.cancel(false));
            closing = timer;
        }
    }

    /**
     * Records an accepted call. Also lifts the throttle, which other calls may have triggered while this call's
     * password was being checked.
     */
    void loginSucceeded() {
        hasSuccessfulLogin = true;
        if (closing != null && closing.cancel(false)) {
            closing = null;
            socket.pipeline().remove(this);
            socket.config().setAutoRead(true);
        }
    }

    /**
     * Drops read requests, so that the throttled connection stays unread. Turning off auto-read is not enough, because
     * the TLS and HTTP/2 handlers request reads explicitly.
     */
    @Override
    public void read(ChannelHandlerContext context) {}
}
