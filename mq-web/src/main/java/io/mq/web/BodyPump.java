package io.mq.web;

import io.mq.web.transport.Exchange;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/** Writes a {@link BodySource} to a response. It holds a thread only while the source has a piece and the socket has room. */
final class BodyPump {

    private static final Logger LOG = System.getLogger(BodyPump.class.getName());

    /** After so many, other requests get their turn on the thread. */
    private static final int PIECES_PER_TURN = 16;

    private final Exchange exchange;
    private final HttpServletResponse response;
    private final BodySource source;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** Asked for and not yet written; else null. */
    private CompletableFuture<ByteBuffer> next;

    BodyPump(Exchange exchange, HttpServletResponse response, BodySource source) {
        this.exchange = exchange;
        this.response = response;
        this.source = source;
    }

    /** Completes on a worker thread, also if the client has gone: nobody could be told of a failure. */
    CompletableFuture<Void> start(boolean isBodyWanted) {
        if (!isBodyWanted) {
            next = CompletableFuture.completedFuture(null);
        }
        run();
        return ended;
    }

    private void run() {
        try {
            CompletableFuture<?> pause = writeWhatIsReady();
            if (pause != null) {
                var unused = pause.whenCompleteAsync((done, failure) -> run(), exchange.executor());
                return;
            }
        } catch (IOException | RuntimeException e) {
            LOG.log(Level.DEBUG, "A response has broken off", e);
            exchange.abort();
        }
        source.close();
        ended.complete(null);
    }

    /** Returns what to wait for, or null if the body has ended or the client has gone. */
    private CompletableFuture<?> writeWhatIsReady() throws IOException {
        for (int i = 0; i < PIECES_PER_TURN && exchange.whenSent().isDone(); i++) {
            if (exchange.isClosed()) {
                return null;
            }
            next = next == null ? source.next() : next;
            if (!next.isDone()) {
                return next;
            }
            ByteBuffer piece = next.join();
            next = null;
            if (piece != null) {
                response.getOutputStream()
                        .write(piece.array(), piece.arrayOffset() + piece.position(), piece.remaining());
            }
            response.flushBuffer();
            if (piece == null) {
                return null;
            }
        }
        return exchange.whenSent();
    }
}
