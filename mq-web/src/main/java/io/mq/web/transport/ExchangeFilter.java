package io.mq.web.transport;

import static org.glassfish.grizzly.http.HttpServerFilter.RESPONSE_COMPLETE_EVENT;

import io.mq.core.config.Configuration;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.memory.MemoryBudget;
import io.mq.core.tls.NodeTls;
import io.mq.web.request.Field;
import io.mq.web.request.OtherApplications;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import org.glassfish.grizzly.Buffer;
import org.glassfish.grizzly.CompletionHandler;
import org.glassfish.grizzly.Connection;
import org.glassfish.grizzly.EmptyCompletionHandler;
import org.glassfish.grizzly.Grizzly;
import org.glassfish.grizzly.OutputSink;
import org.glassfish.grizzly.Transport;
import org.glassfish.grizzly.WriteHandler;
import org.glassfish.grizzly.attributes.Attribute;
import org.glassfish.grizzly.filterchain.BaseFilter;
import org.glassfish.grizzly.filterchain.Filter;
import org.glassfish.grizzly.filterchain.FilterChain;
import org.glassfish.grizzly.filterchain.FilterChainContext;
import org.glassfish.grizzly.filterchain.FilterChainEvent;
import org.glassfish.grizzly.filterchain.NextAction;
import org.glassfish.grizzly.http.HttpContent;
import org.glassfish.grizzly.http.HttpContext;
import org.glassfish.grizzly.http.HttpEvents.ResponseCompleteEvent;
import org.glassfish.grizzly.http.HttpRequestPacket;
import org.glassfish.grizzly.http.HttpResponsePacket;
import org.glassfish.grizzly.http.Method;
import org.glassfish.grizzly.http.server.FileCacheFilter;
import org.glassfish.grizzly.http.server.HttpServerFilter;
import org.glassfish.grizzly.http.server.HttpServerProbe;
import org.glassfish.grizzly.http.server.Request;
import org.glassfish.grizzly.http.util.Header;
import org.glassfish.grizzly.http.util.HttpStatus;
import org.glassfish.grizzly.memory.Buffers;
import org.glassfish.grizzly.memory.CompositeBuffer;
import org.glassfish.grizzly.memory.MemoryManager;
import org.glassfish.grizzly.ssl.SSLUtils;

/**
 * A Grizzly filter that keeps slow clients from blocking the servlet container's threads. It sits between the HTTP
 * codec and the container.
 *
 * <p>Reads never block, because the filter collects a request's whole body before passing the request on. Writes never
 * block, because the filter queues them without limit. To bound that queue, the request's {@link Exchange} charges the
 * queued bytes to the memory budget, and disconnects a client that does not read them.
 */
public final class ExchangeFilter extends BaseFilter implements AutoCloseable {

    /** Checks the credentials of a request before it reaches the container. */
    @FunctionalInterface
    public interface SignIn {

        /**
         * Authenticates the caller. The returned future completes immediately or on the executor, and fails if the
         * credentials are rejected.
         */
        CompletableFuture<Void> check(HttpRequestPacket request, Executor executor);
    }

    /** Delays a request before its body is read. */
    @FunctionalInterface
    public interface Delay {

        /**
         * Returns a future that completes when the request may proceed. It may complete on any thread, but must do so
         * within a bounded time and never fail.
         */
        CompletableFuture<Void> await(HttpRequestPacket request);
    }

    private static final Logger LOG = System.getLogger(ExchangeFilter.class.getName());

    private static final String BEARER = "Bearer ";

    private static final String UPLOAD = Upload.class.getName();

    /** The latest exchange of an HTTP/1 connection. */
    private static final Attribute<Exchange> LATEST =
            Grizzly.DEFAULT_ATTRIBUTE_BUILDER.createAttribute(Exchange.ATTRIBUTE);

    private final Transport transport;
    private final Exchanges exchanges;
    private final Connections connections;
    private final SignIn signIn;
    private final Delay delay;
    private final Shortcut shortcut;
    private final boolean requiresTls;
    private final long bodyBytesMax;
    private final ScheduledExecutorService timer;

    private Filter fileCache;

    private ExchangeFilter(
            Transport transport,
            MemoryBudget memory,
            Configuration configuration,
            NodeTls tls,
            SignIn signIn,
            Delay delay,
            Shortcut shortcut) {
        this.transport = transport;
        this.exchanges = new Exchanges(memory, transport.getWorkerThreadPool(), Integer.MAX_VALUE);
        this.connections = new Connections(memory.limits().heapBytes());
        this.signIn = signIn;
        this.delay = delay;
        this.shortcut = shortcut;
        this.requiresTls =
                tls.server().filter(server -> !server.acceptsPlaintext()).isPresent();
        this.bodyBytesMax = Upload.bytesMax(configuration);
        this.timer = HttpThreads.everyTick(this::check);
    }

    /**
     * Installs this filter in place of Grizzly's file cache filter, which mq does not use. Inserting an additional
     * filter would shift the others. That would break open connections, whose state is indexed by filter position.
     */
    public static ExchangeFilter install(
            Transport transport,
            MemoryBudget memory,
            Configuration configuration,
            NodeTls tls,
            SignIn signIn,
            Delay delay,
            Shortcut shortcut) {
        ExchangeFilter filter = new ExchangeFilter(transport, memory, configuration, tls, signIn, delay, shortcut);
        filter.fileCache = filter.replace(FileCacheFilter.class, filter);
        transport.getConnectionMonitoringConfig().addProbes(filter.connections);
        return filter;
    }

    /**
     * Returns a probe that adds this filter to HTTP/2 connections that were already open when the filter was installed.
     * The installation misses these connections, because each has its own copy of the filter chain.
     *
     * <p>The probe updates a connection's chain when it sees a request that did not pass through this filter. It lets
     * that request proceed only if the whole body has arrived, because reading the rest would block a thread. Otherwise
     * the client is told to retry.
     */
    public HttpServerProbe adoptingOlderConnections() {
        return new HttpServerProbe.Adapter() {
            @Override
            @SuppressWarnings("rawtypes") // Grizzly's probes take raw connections.
            public void onRequestReceiveEvent(HttpServerFilter server, Connection connection, Request request) {
                HttpRequestPacket packet = request.getRequest();
                boolean lacksTls = lacksRequiredTls(connection);
                if (exchangeOf(packet) != null || (!lacksTls && OtherApplications.serve(packet.getRequestURI()))) {
                    return;
                }
                FilterChain chain = request.getContext().getFilterChain();
                synchronized (ExchangeFilter.this) {
                    int place = chain.indexOfType(FileCacheFilter.class);
                    if (place >= 0) {
                        chain.set(place, ExchangeFilter.this);
                    }
                }
                Exchange exchange = exchanges.begin(GrizzlyChannel.of(packet));
                packet.setAttribute(Exchange.ATTRIBUTE, exchange);
                if (lacksTls || !request.getInputBuffer().isFinished()) {
                    exchange.refuse(
                            BrokerException.of(Reason.BROKER_BUSY, "this node has just started; send the request again")
                                    .retryAfter(Duration.ZERO));
                }
                if (lacksTls) {
                    // A probe cannot stop a request, so only the refusal above keeps it from taking effect.
                    connection.terminateSilently();
                }
            }
        };
    }

    /**
     * Detects a connection that was opened during the boot, and therefore bypasses the TLS filter. That filter explains
     * the refusal when the client reconnects.
     */
    private boolean lacksRequiredTls(Connection<?> connection) {
        return requiresTls && SSLUtils.getSSLEngine(connection) == null;
    }

    /** Disconnects stalled clients. Called once per {@link StallDetector#TICK}. */
    public synchronized void check() {
        exchanges.check();
        connections.check();
    }

    /**
     * Puts Grizzly's file cache filter back in place of this filter. This filter cannot keep running, because an
     * application that has stopped cannot load classes.
     */
    @Override
    public void close() {
        timer.shutdown();
        transport.getConnectionMonitoringConfig().removeProbes(connections);
        replace(ExchangeFilter.class, fileCache);
    }

    private Filter replace(Class<? extends Filter> type, Filter other) {
        FilterChain chain = (FilterChain) transport.getProcessor();
        return chain.set(chain.indexOfType(type), other);
    }

    @Override
    public NextAction handleAccept(FilterChainContext filters) {
        connections.accept(filters.getConnection());
        return filters.getInvokeAction();
    }

    @Override
    public NextAction handleClose(FilterChainContext filters) {
        connections.closed(filters.getConnection());
        Exchange latest = LATEST.get(filters.getConnection());
        if (latest != null) {
            latest.close();
        }
        return filters.getInvokeAction();
    }

    @Override
    public NextAction handleRead(FilterChainContext filters) throws IOException {
        if (!(filters.getMessage() instanceof HttpContent content)) {
            return filters.getInvokeAction();
        }
        if (!filters.getConnection().isOpen()) {
            // The connection is closed, so drop any pipelined requests that are left in the read buffer.
            return filters.getStopAction();
        }
        if (lacksRequiredTls(filters.getConnection())) {
            filters.getConnection().terminateSilently();
            return filters.getStopAction();
        }
        boolean isPipelined = connections.parsed(filters.getConnection()) == 0;
        HttpRequestPacket request = (HttpRequestPacket) content.getHttpHeader();
        Exchange exchange = exchangeOf(request);
        if (exchange == null && !OtherApplications.serve(request.getRequestURI())) {
            Exchange before = LATEST.get(request.getProcessingState().getHttpContext());
            if (before != null && !before.whenSent().isDone()) {
                // Wait until the previous response is sent. Otherwise responses would pile up in memory for a client
                // that sends requests but never reads.
                return suspend(filters, before.whenSent(), filters::resume);
            }
            if (before != null && isPipelined) {
                // Yield the thread between pipelined requests, so that one client cannot monopolize it.
                LATEST.remove(request.getProcessingState().getHttpContext());
                return suspend(filters, before.whenSent(), filters::resume);
            }
            if (connections.hasUnreadResponses(
                    filters.getConnection(), request, exchanges.responses().usedBytes())) {
                filters.getConnection().terminateSilently();
                return filters.getStopAction();
            }
            exchange = begin(filters, request, content);
            CompletableFuture<Void> admitted = admit(request, exchange);
            if (!admitted.isDone()) {
                return suspend(filters, admitted, filters::resume);
            }
        }
        if (request.getAttribute(UPLOAD) instanceof Upload upload) {
            return collect(filters, content, exchange, upload);
        }
        detachFromReadBuffer(filters, content, request);
        return serve(filters, exchange);
    }

    /**
     * Copies the end of an HTTP/1 body that has a Content-Length. Grizzly leaves the next pipelined requests in the same
     * buffer, and yet the container releases all of that buffer. Other connections would then overwrite those requests.
     */
    private static void detachFromReadBuffer(
            FilterChainContext filters, HttpContent content, HttpRequestPacket request) {
        if (content.isLast()
                && request.getContentLength() > 0
                && !HttpContent.isBroken(content)
                && !Connections.isHttp2(filters.getConnection(), request)) {
            byte[] copy = new byte[content.getContent().remaining()];
            content.getContent().get(copy);
            filters.setMessage(HttpContent.create(request, true, Buffers.wrap(filters.getMemoryManager(), copy)));
        }
    }

    /** Passes a request to the shortcut, or else to the container. The exchange is null for other applications. */
    private NextAction serve(FilterChainContext filters, Exchange exchange) {
        HttpContent content = filters.getMessage();
        HttpRequestPacket request = (HttpRequestPacket) content.getHttpHeader();
        if (exchange == null
                || exchange.refusal().isPresent()
                || !content.isLast()
                || Connections.isHttp2(filters.getConnection(), request)) {
            return filters.getInvokeAction();
        }
        return Exchanges.callInApplication(() -> shortcut.tryServe(request, content.getContent(), exchange.executor()))
                .map(reply ->
                        suspend(filters, reply, () -> send(filters, request.getResponse(), reply.join(), exchange)))
                .orElseGet(filters::getInvokeAction);
    }

    /** Updates the exchange itself, because a filter does not see its own writes and events. */
    private static void send(
            FilterChainContext filters, HttpResponsePacket response, Shortcut.Reply reply, Exchange exchange) {
        try {
            byte[] body = reply.render(response);
            exchange.written(body.length);
            filters.write(
                    HttpContent.create(response, true, Buffers.wrap(filters.getMemoryManager(), body)),
                    countSent(exchange, body.length));
            exchange.completeResponse();
            filters.notifyDownstream(RESPONSE_COMPLETE_EVENT);
        } catch (RuntimeException e) {
            LOG.log(Level.DEBUG, "A response was aborted", e);
            exchange.abort();
        }
        filters.resume(filters.getStopAction());
    }

    private Exchange begin(FilterChainContext filters, HttpRequestPacket request, HttpContent first) {
        HttpContext blocking = request.getProcessingState().getHttpContext();
        HttpContext context = HttpContext.newInstance(
                blocking.getContextStorage(), new AlwaysWritable(), blocking.getCloseable(), request);
        request.getProcessingState().setHttpContext(context.attach(filters));
        Exchange exchange = exchanges.begin(GrizzlyChannel.of(request));
        request.setAttribute(Exchange.ATTRIBUTE, exchange);
        LATEST.set(context, exchange);
        connections.refusal(filters.getConnection()).ifPresent(refusal -> {
            exchange.refuse(refusal);
            request.getResponse().setHeader(Header.Connection, "close");
        });
        if (!exchange.tryHoldHead(Connections.headBytes(filters.getConnection(), request))) {
            // There is no memory for the headers, so reject the request at once. Mark the content as broken, so that
            // Grizzly closes the connection without waiting for the body.
            request.setContentBroken(true);
            request.getResponse().setHeader(Header.Connection, "close");
        } else if (request.isIgnoreContentModifiers() || request.getMethod() == Method.CONNECT) {
            // Do not collect the body of an Upgrade or CONNECT request. Grizzly treats the rest of the connection as
            // the body, so it would never end.
            if (request.isIgnoreContentModifiers()
                    && (request.getContentLength() > 0 || request.containsHeader(Header.TransferEncoding))) {
                exchange.refuse(Field.invalid("Upgrade", "is not supported together with a body; leave it out"));
            }
        } else if (first.isLast() && !HttpContent.isBroken(first)) {
            // The whole body arrived in one read. It needs no size check, because one read is smaller than any body
            // size limit.
            exchange.requestMemory()
                    .resize((long) Upload.COPIES * first.getContent().remaining());
        } else if (!request.requiresAcknowledgement() || acknowledge(filters, request)) {
            request.setAttribute(
                    UPLOAD,
                    new Upload(
                            exchange,
                            request.getContentLength(),
                            bodyBytesMax,
                            () -> signIn.check(request, exchange.executor())));
        }
        return exchange;
    }

    private CompletableFuture<Void> admit(HttpRequestPacket request, Exchange exchange) {
        CompletableFuture<Void> signedIn = signInByToken(request, exchange);
        if (exchange.refusal().isPresent()) {
            return signedIn;
        }
        CompletableFuture<Void> delayed = delay.await(request);
        return delayed.isDone() ? signedIn : CompletableFuture.allOf(signedIn, delayed);
    }

    /**
     * Checks a bearer token before the request enters the container, so that the check blocks no thread. After the
     * token issuer rotates its keys, all requests with a JWT wait for the new keys and could otherwise occupy every
     * worker thread.
     */
    private CompletableFuture<Void> signInByToken(HttpRequestPacket request, Exchange exchange) {
        String authorization = request.getHeader(Header.Authorization);
        if (authorization == null || !authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
            return CompletableFuture.completedFuture(null);
        }
        return signIn.check(request, exchange.executor()).exceptionally(failure -> {
            exchange.refuse(Failures.toBrokerException(failure, "the token cannot be checked"));
            return null;
        });
    }

    /**
     * Sends 100 Continue and returns true. If the Expect header is not 100-continue, sends nothing and returns false;
     * Grizzly then rejects the request.
     */
    private static boolean acknowledge(FilterChainContext filters, HttpRequestPacket request) {
        if (!"100-continue".equalsIgnoreCase(request.getHeader(Header.Expect))) {
            return false;
        }
        HttpResponsePacket response = request.getResponse();
        response.setStatus(HttpStatus.CONINTUE_100);
        response.setAcknowledgement(true);
        filters.write(response);
        return true;
    }

    private NextAction collect(FilterChainContext filters, HttpContent content, Exchange exchange, Upload upload) {
        exchange.setReceiving(false);
        boolean isBroken = HttpContent.isBroken(content);
        if (isBroken) {
            upload.refuseAsBroken();
        } else {
            upload.add(content.getContent().toByteBuffer().duplicate());
        }
        if (isBroken || content.isLast() || upload.isAbandoned()) {
            HttpRequestPacket request = (HttpRequestPacket) content.getHttpHeader();
            request.removeAttribute(UPLOAD);
            filters.setMessage(HttpContent.create(
                    request, isBroken || content.isLast(), join(upload.finish(), filters.getMemoryManager())));
            return serve(filters, exchange);
        }
        CompletableFuture<Void> ready = upload.whenReadyForMore().thenRun(() -> exchange.setReceiving(true));
        NextAction continueReading = filters.getStopAction();
        return ready.isDone() ? continueReading : suspend(filters, ready, () -> filters.resume(continueReading));
    }

    @SuppressWarnings("ByteBufferBackingArray") // Each block starts at index 0 of its array.
    private static Buffer join(List<ByteBuffer> blocks, MemoryManager<?> buffers) {
        CompositeBuffer whole = CompositeBuffer.newBuffer(buffers);
        blocks.forEach(block -> whole.append(Buffers.wrap(buffers, block.array(), 0, block.limit())));
        return whole;
    }

    /** Stops reading until the future completes, so that TCP flow control slows the client. */
    private NextAction suspend(FilterChainContext filters, CompletableFuture<?> until, Runnable resume) {
        NextAction suspended = filters.getSuspendAction();
        filters.suspend();
        var unused = until.thenRunAsync(resume, exchanges.executor());
        return suspended;
    }

    @Override
    public NextAction handleWrite(FilterChainContext filters) {
        // Do not count the body of a HEAD response. The HTTP codec drops that body without calling the completion
        // handler.
        if (filters.getMessage() instanceof HttpContent content
                && content.getContent().hasRemaining()
                && content.getHttpHeader() instanceof HttpResponsePacket response
                && response.getRequest().getMethod() != Method.HEAD
                && response.getRequest().getAttribute(Exchange.ATTRIBUTE) instanceof Exchange exchange) {
            if (exchanges.responses().isExhausted() && exchange.hasLargeBacklog()) {
                exchange.abort();
            }
            int bytes = content.getContent().remaining();
            exchange.written(bytes);
            // The container sets no completion handler when it writes content, so no handler is overwritten here.
            filters.getTransportContext().setCompletionHandler(countSent(exchange, bytes));
        }
        return filters.getInvokeAction();
    }

    private static <T> CompletionHandler<T> countSent(Exchange exchange, int bytes) {
        return new EmptyCompletionHandler<>() {
            @Override
            public void completed(T result) {
                exchange.sent(bytes);
            }

            @Override
            public void failed(Throwable failure) {
                exchange.close();
            }
        };
    }

    @Override
    public NextAction handleEvent(FilterChainContext filters, FilterChainEvent event) {
        if (ResponseCompleteEvent.TYPE.equals(event.type())) {
            Exchange exchange = exchangeOf(HttpContext.get(filters).getRequest());
            if (exchange != null) {
                exchange.completeResponse();
            }
        }
        return filters.getInvokeAction();
    }

    private static Exchange exchangeOf(HttpRequestPacket request) {
        return (Exchange) request.getAttribute(Exchange.ATTRIBUTE);
    }

    /**
     * An output sink that always claims to be writable, because Grizzly blocks the writing thread while a sink is not
     * writable.
     */
    private static final class AlwaysWritable implements OutputSink {

        @Override
        public boolean canWrite() {
            return true;
        }

        @Override
        @SuppressWarnings("deprecation")
        public boolean canWrite(int length) {
            return true;
        }

        @Override
        public void notifyCanWrite(WriteHandler handler) {
            throw new IllegalStateException("this sink is always writable");
        }

        @Override
        @SuppressWarnings("deprecation")
        public void notifyCanWrite(WriteHandler handler, int length) {
            notifyCanWrite(handler);
        }
    }
}
