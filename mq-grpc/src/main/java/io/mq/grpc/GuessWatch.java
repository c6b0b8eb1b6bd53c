package io.mq.grpc;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Stops reading from a connection that brings nothing but guesses, and closes it later. Even a refusal costs the work of a whole
 * call, and a guesser whose connection was closed at once would cost a handshake next.
 *
 * <p>Belongs to the thread of the connection's socket.
 */
final class GuessWatch extends ChannelOutboundHandlerAdapter {

    /** Far more than a person tries on one connection. A program with an outdated password sends the same one each time. */
    static final int GUESSES_MAX = 20;

    /** The longest that an address has to wait between two passwords. */
    static final Duration SILENCE = Duration.ofSeconds(30);

    private final Channel socket;

    /** The hash codes of the credentials that were refused. */
    private final Set<Integer> guesses = new HashSet<>();

    /** A proxy's connection may carry a guesser's calls between those of others, and is read on. */
    private boolean hasServed;

    /** Null while the socket is read. */
    private Future<?> closing;

    GuessWatch(Channel socket) {
        this.socket = socket;
    }

    void refused(String authorization) {
        if (hasServed || closing != null || !socket.isActive()) {
            return;
        }
        guesses.add(authorization.hashCode());
        if (guesses.size() >= GUESSES_MAX) {
            socket.config().setAutoRead(false);
            // Closing from here passes by HTTP/2, which would wait for open calls.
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

    /** A call was let in, perhaps one whose password was still being checked when reading stopped. */
    void served() {
        hasServed = true;
        if (closing != null && closing.cancel(false)) {
            closing = null;
            socket.pipeline().remove(this);
            socket.config().setAutoRead(true);
        }
    }

    /** TLS and HTTP/2 ask for more by themselves, and are not heard. */
    @Override
    public void read(ChannelHandlerContext context) {}
}
