package io.mq.web.transport;

import io.mq.core.broker.shard.BrokerThreads;
import io.mq.core.capacity.Capacity;
import io.mq.core.capacity.Fill;
import io.mq.core.config.Configuration;
import io.mq.core.error.BrokerException;
import io.mq.core.memory.MemoryBudget;
import io.mq.web.request.Field;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Transfers bodies through the Servlet API, on a server whose HTTP listener mq must not change. Reads and writes block,
 * so each request has a thread of its own while it transfers data, and the number of open requests is limited.
 *
 * <p>Thread-safe.
 */
public final class ServletTransport implements AutoCloseable {

    private static final Logger LOG = System.getLogger(ServletTransport.class.getName());

    /** Limits the open requests, and thereby the threads. */
    private static final int REQUESTS_MAX = 1024;

    private static final int READ_BYTES = 16 << 10;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    /** Stands in for the channel on an unknown server, which then disconnects stalled clients by its own timeouts. */
    private static final ClientChannel UNKNOWN_CHANNEL = new ClientChannel() {
        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public void terminate() {}
    };

    private final ExecutorService workers = Executors.newCachedThreadPool(BrokerThreads.named("mq-http"));
    private final AtomicBoolean hasWarned = new AtomicBoolean();
    private final ClientChannel.Finder channels;
    private final Exchanges exchanges;
    private final Capacity requestLimit;
    private final ScheduledExecutorService timer;
    private final long bodyBytesMax;
    private final UploadWaits waits = new UploadWaits();

    /** Separate from {@link #timer}, which closes connections and may therefore block until a reader is woken. */
    private final ScheduledExecutorService waker = HttpThreads.everyTick(waits::wakeDisconnected);

    public ServletTransport(MemoryBudget memory, Configuration configuration, ClientChannel.Finder channels) {
        this.channels = channels;
        this.exchanges = new Exchanges(memory, workers, REQUESTS_MAX);
        this.requestLimit = memory.capacities()
                .add(
                        new Capacity.Description(
                                "http-open-requests", "open HTTP requests", "try again later, or use gRPC"),
                        () -> new Fill(exchanges.openCount(), REQUESTS_MAX),
                        exchanges::clients);
        this.timer = HttpThreads.everyTick(exchanges::check);
        this.bodyBytesMax = Upload.bytesMax(configuration);
    }

    /**
     * Opens the request's {@link Exchange}. Does not block.
     *
     * @throws BrokerException if too many requests are open, or the application is stopping
     */
    public synchronized void begin(HttpServletRequest request) {
        if (timer.isShutdown()) {
            throw BrokerException.shuttingDown("retry on another node, or on this node after it restarts");
        }
        if (exchanges.openCount() >= REQUESTS_MAX) {
            throw requestLimit.busy(REQUESTS_MAX);
        }
        Exchange exchange = exchanges.begin(channelOf(request));
        // A pipelined request begins on the worker that completed the previous one. If the same thread completed this
        // request too, Payara would assume that service() is still running, and would never finish the response.
        exchange.avoid(Thread.currentThread());
        request.setAttribute(Exchange.ATTRIBUTE, exchange);
    }

    private ClientChannel channelOf(HttpServletRequest request) {
        try {
            return channels.behind(request);
        } catch (ReflectiveOperationException | LinkageError e) {
            if (!hasWarned.getAndSet(true)) {
                LOG.log(
                        Level.WARNING,
                        "mq cannot close HTTP connections on this server, so a failed export may look complete: {0}",
                        e.toString());
            }
            return UNKNOWN_CHANNEL;
        }
    }

    /**
     * Reads the whole body, and then passes the request on. Blocks for as long as the client takes.
     *
     * @param signIn authenticates the caller before a large body is read, and throws if that fails
     */
    public void serve(HttpServletRequest request, HttpServletResponse response, FilterChain chain, Runnable signIn)
            throws IOException, ServletException {
        Exchange exchange = Exchange.of(request);
        boolean isSuspended = false;
        try {
            var buffered = new BufferedRequest(request, read(request, exchange, signIn), exchange::completeResponse);
            if (!exchange.isClosed()) {
                chain.doFilter(buffered, new MeteredResponse(response, exchange));
                isSuspended = buffered.wasSuspended();
            }
        } finally {
            if (!isSuspended) {
                exchange.close();
            }
        }
    }

    private List<ByteBuffer> read(HttpServletRequest request, Exchange exchange, Runnable signIn) {
        long declared = request.getContentLengthLong();
        Upload upload =
                new Upload(exchange, declared, bodyBytesMax, () -> CompletableFuture.runAsync(signIn, Runnable::run));
        try {
            Upload.requireDecodable(Collections.list(request.getHeaders("Transfer-Encoding")));
        } catch (BrokerException e) {
            exchange.refuse(e);
            return List.of();
        }
        String upgrade = request.getHeader("Upgrade");
        if (upgrade != null && !upgrade.startsWith("h2c") && request.getHeader("Transfer-Encoding") != null) {
            // Payara would not decode the chunks.
            exchange.refuse(Field.invalid("Upgrade", "is not supported together with a chunked body; leave it out"));
            return List.of();
        }
        // Do not rely on the end of the stream. After an Upgrade header, Payara treats the whole connection as the
        // body.
        long remaining = declared < 0 && mayHaveUnsizedBody(request) ? Long.MAX_VALUE : Math.max(declared, 0);
        byte[] buffer = new byte[(int) Math.min(READ_BYTES, remaining)];
        try {
            while (remaining > 0 && !upload.isAbandoned()) {
                CompletableFuture<Void> ready = upload.whenReadyForMore();
                waits.await(exchange, ready::get);
                int count = receive(request.getInputStream(), buffer, remaining, exchange);
                if (count < 0 && declared < 0) {
                    break;
                }
                if (count < 0) {
                    throw new IOException("the body is shorter than its Content-Length");
                }
                upload.add(ByteBuffer.wrap(buffer, 0, count));
                remaining -= count;
            }
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "A request body cannot be read", e);
            upload.refuseAsBroken();
        }
        return upload.finish();
    }

    private static boolean mayHaveUnsizedBody(HttpServletRequest request) {
        return request.getHeader("Transfer-Encoding") != null
                || (!request.getProtocol().startsWith("HTTP/1") && request.getHeader("Upgrade") == null);
    }

    private int receive(InputStream in, byte[] buffer, long bytesMax, Exchange exchange) throws IOException {
        exchange.setReceiving(true);
        try {
            return waits.await(exchange, () -> in.read(buffer, 0, (int) Math.min(buffer.length, bytesMax)));
        } finally {
            exchange.setReceiving(false);
        }
    }

    /** Disconnects the clients of open requests, which would otherwise wait forever for an undeployed application. */
    @Override
    public void close() {
        synchronized (this) {
            timer.shutdown();
        }
        exchanges.abortAll();
        waker.shutdown();
        waits.wakeDisconnected();
        workers.shutdownNow();
        try {
            workers.awaitTermination(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
