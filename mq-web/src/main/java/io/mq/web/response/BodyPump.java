package io.mq.web.response;

import io.mq.web.transport.Exchange;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/**
 * Writes a {@link BodySource} to a response. Holds a thread only while data is available and the socket is writable.
 */
public final class BodyPump {

    private static final Logger LOG = System.getLogger(BodyPump.class.getName());

    /** After this many pieces, the pump yields the thread to other requests. */
    private static final int PIECES_PER_TURN = 16;

    private final Exchange exchange;
    private final HttpServletResponse response;
    private final BodySource source;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** The piece that is requested but not yet written, or null. */
    private CompletableFuture<ByteBuffer> next;

    public BodyPump(Exchange exchange, HttpServletResponse response, BodySource source) {
        this.exchange = exchange;
        this.response = response;
        this.source = source;
    }

    /**
     * Starts writing. The returned future completes on a worker thread. It never fails, because an error can no longer
     * be sent to the client once the response has begun.
     */
    public CompletableFuture<Void> start(boolean isBodyWanted) {
        if (!isBodyWanted) {
            next = CompletableFuture.completedFuture(null);
        }
        run();
        return ended;
    }

    private void run() {
        try {
            CompletableFuture<?> pause = writeAvailable();
            if (pause != null) {
                var _ = pause.whenCompleteAsync((done, failure) -> run(), exchange.executor());
                return;
            }
        } catch (IOException | RuntimeException e) {
            LOG.log(Level.DEBUG, "A response was aborted", e);
            exchange.abort();
        }
        source.close();
        ended.complete(null);
    }

    /**
     * Writes pieces until it has to wait or yield. Returns the future after which writing can continue, or null if the
     * body has ended or the client has disconnected.
     */
    private CompletableFuture<?> writeAvailable() throws IOException {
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
