package io.mq.web.transport;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;

/**
 * Wakes threads that wait for the upload of a client that has disconnected. Grizzly does not wake the reader of an
 * HTTP/2 stream, and the thread that closes the connection blocks until that reader returns.
 *
 * <p>Thread-safe.
 */
final class UploadWaits {

    /** Must not do file I/O, because an interrupt closes a file channel. */
    interface Wait<T> {
        T run() throws IOException, InterruptedException, ExecutionException;
    }

    private final Map<Thread, Exchange> waiting = new ConcurrentHashMap<>();

    /** @throws IOException if the wait fails, or the client has disconnected */
    <T> T await(Exchange exchange, Wait<T> wait) throws IOException {
        waiting.put(Thread.currentThread(), exchange);
        try {
            if (exchange.isClosed()) {
                throw new IOException("the client has disconnected");
            }
            return wait.run();
        } catch (InterruptedException | ExecutionException e) {
            throw new IOException(e);
        } finally {
            waiting.remove(Thread.currentThread());
            // The interrupt may have arrived just after the wait ended.
            Thread.interrupted();
        }
    }

    void wakeDisconnected() {
        // Interrupt under the entry's lock, so that the thread cannot have left await().
        waiting.keySet()
                .forEach(key -> waiting.computeIfPresent(key, (thread, exchange) -> {
                    if (!exchange.isConnected()) {
                        thread.interrupt();
                    }
                    return exchange;
                }));
    }
}
