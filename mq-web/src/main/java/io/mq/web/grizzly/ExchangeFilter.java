package io.mq.web.grizzly;

import io.mq.core.config.Configuration;
import io.mq.core.memory.MemoryBudget;
import io.mq.core.tls.NodeTls;
import io.mq.web.filter.HttpAuthenticator;
import io.mq.web.forward.LeaderWait;
import io.mq.web.request.OtherApplications;
import io.mq.web.transport.Exchange;
import io.mq.web.transport.Exchanges;
import io.mq.web.transport.HttpThreads;
import io.mq.web.transport.Upload;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import org.glassfish.grizzly.Buffer;
import org.glassfish.grizzly.Connection;
import org.glassfish.grizzly.Grizzly;
import org.glassfish.grizzly.Transport;
import org.glassfish.grizzly.attributes.Attribute;
import org.glassfish.grizzly.filterchain.BaseFilter;
import org.glassfish.grizzly.filterchain.Filter;
import org.glassfish.grizzly.filterchain.FilterChain;
import org.glassfish.grizzly.filterchain.FilterChainContext;
import org.glassfish.grizzly.filterchain.FilterChainEvent;
import org.glassfish.grizzly.filterchain.NextAction;
import org.glassfish.grizzly.http.HttpCodecFilter;
import org.glassfish.grizzly.http.HttpContent;
import org.glassfish.grizzly.http.HttpContext;
import org.glassfish.grizzly.http.HttpEvents.IncomingHttpUpgradeEvent;
import org.glassfish.grizzly.http.HttpEvents.ResponseCompleteEvent;
import org.glassfish.grizzly.http.HttpRequestPacket;
import org.glassfish.grizzly.http.server.FileCacheFilter;
import org.glassfish.grizzly.http.server.HttpServerProbe;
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

    /** The latest exchange of an HTTP/1 connection. */
    private static final Attribute<Exchange> LATEST =
            Grizzly.DEFAULT_ATTRIBUTE_BUILDER.createAttribute(Exchange.ATTRIBUTE);

    private final Transport transport;
    private final Exchanges exchanges;
    private final Connections connections;
    private final Admission admission;
    private final Shortcut shortcut;
    private final boolean requiresTls;
    private final ScheduledExecutorService timer;
    private final RequestHeadProbe heads = new RequestHeadProbe();

    private Filter fileCache;

    private ExchangeFilter(
            Transport transport,
            MemoryBudget memory,
            Configuration configuration,
            NodeTls tls,
            HttpAuthenticator authenticator,
            LeaderWait leaderWait,
            Shortcut shortcut) {
        this.transport = transport;
        this.exchanges = new Exchanges(memory, transport.getWorkerThreadPool(), Integer.MAX_VALUE);
        this.connections = new Connections(memory);
        this.admission =
                new Admission(exchanges, connections, authenticator, leaderWait, Upload.bytesMax(configuration));
        this.shortcut = shortcut;
        this.requiresTls =
                tls.server().filter(server -> !server.acceptsPlaintext()).isPresent();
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
            HttpAuthenticator authenticator,
            LeaderWait leaderWait,
            Shortcut shortcut) {
        ExchangeFilter filter =
                new ExchangeFilter(transport, memory, configuration, tls, authenticator, leaderWait, shortcut);
        filter.fileCache = filter.replace(FileCacheFilter.class, filter);
        transport.getConnectionMonitoringConfig().addProbes(filter.connections);
        filter.codec().getMonitoringConfig().addProbes(filter.heads);
        return filter;
    }

    /** Returns a probe that adds this filter to the HTTP/2 connections that were open before it was installed. */
    public HttpServerProbe adoptingOlderConnections() {
        return new OlderConnections(this, exchanges, this::lacksRequiredTls);
    }

    /**
     * Detects a connection that was opened during the boot, and therefore bypasses the TLS filter. That filter explains
     * the refusal when the client reconnects.
     */
    private boolean lacksRequiredTls(Connection<?> connection) {
        return requiresTls && SSLUtils.getSSLEngine(connection) == null;
    }

    /** Disconnects stalled clients. Called at {@linkplain HttpThreads#everyTick every tick}. */
    public synchronized void check() {
        exchanges.check();
        connections.check();
    }

    /** Returns a future that completes when the requests in progress have ended, at the latest after the grace period. */
    public CompletableFuture<Void> drain(Duration grace) {
        return exchanges.drain(grace);
    }

    /**
     * Puts Grizzly's file cache filter back in place of this filter. This filter cannot keep running, because an
     * application that has stopped cannot load classes.
     */
    @Override
    public void close() {
        timer.shutdown();
        transport.getConnectionMonitoringConfig().removeProbes(connections);
        codec().getMonitoringConfig().removeProbes(heads);
        replace(ExchangeFilter.class, fileCache);
    }

    private HttpCodecFilter codec() {
        FilterChain chain = (FilterChain) transport.getProcessor();
        return (HttpCodecFilter) chain.get(chain.indexOfType(HttpCodecFilter.class));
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
        Exchange exchange = Admission.exchangeOf(request);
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
            ResponseWrites.makeNonBlocking(filters, request);
            exchange = admission.begin(filters, request, content);
            LATEST.set(request.getProcessingState().getHttpContext(), exchange);
            CompletableFuture<Void> admitted = admission.admit(request, exchange);
            if (!admitted.isDone()) {
                return suspend(filters, admitted, filters::resume);
            }
        }
        if (request.getAttribute(Admission.UPLOAD) instanceof Upload upload) {
            return collect(filters, content, exchange, upload);
        }
        if (content.isLast()
                && request.getContentLength() > 0
                && !HttpContent.isBroken(content)
                && !Connections.isHttp2(filters.getConnection(), request)) {
            byte[] body = detachFromReadBuffer(filters, content);
            return serve(filters, exchange, () -> body);
        }
        return serve(filters, exchange, () -> copyOf(content.getContent()));
    }

    /**
     * Copies the end of an HTTP/1 body that has a Content-Length. Grizzly leaves the next pipelined requests in the same
     * buffer, and yet the container releases all of that buffer. Other connections would then overwrite those requests.
     */
    private static byte[] detachFromReadBuffer(FilterChainContext filters, HttpContent content) {
        byte[] copy = copyOf(content.getContent());
        filters.setMessage(
                HttpContent.create(content.getHttpHeader(), true, Buffers.wrap(filters.getMemoryManager(), copy)));
        return copy;
    }

    private static byte[] copyOf(Buffer buffer) {
        byte[] copy = new byte[buffer.remaining()];
        buffer.get(copy);
        return copy;
    }

    /** Passes a request to the shortcut, or else to the container. The exchange is null for other applications. */
    private NextAction serve(FilterChainContext filters, Exchange exchange, Supplier<byte[]> body) {
        HttpContent content = filters.getMessage();
        HttpRequestPacket request = (HttpRequestPacket) content.getHttpHeader();
        if (exchange == null
                || exchange.refusal().isPresent()
                || !content.isLast()
                || Connections.isHttp2(filters.getConnection(), request)) {
            return filters.getInvokeAction();
        }
        return Exchanges.callInApplication(() -> shortcut.tryServe(request, body, exchange.executor()))
                .map(reply -> suspend(
                        filters,
                        reply,
                        () -> ResponseWrites.send(filters, request.getResponse(), reply.join(), exchange)))
                .orElseGet(filters::getInvokeAction);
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
            request.removeAttribute(Admission.UPLOAD);
            if (!isBroken && !content.isLast() && !Connections.isHttp2(filters.getConnection(), request)) {
                Admission.closeAfterResponse(request);
            }

            Buffer body = join(upload.finish(), filters.getMemoryManager());
            filters.setMessage(HttpContent.create(request, isBroken || content.isLast(), body));
            return serve(filters, exchange, () -> copyOf(body));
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
        var _ = until.thenRunAsync(resume, exchanges.executor());
        return suspended;
    }

    @Override
    public NextAction handleWrite(FilterChainContext filters) {
        ResponseWrites.charge(filters, exchanges.responses());
        return filters.getInvokeAction();
    }

    @Override
    public NextAction handleEvent(FilterChainContext filters, FilterChainEvent event) {
        if (event instanceof IncomingHttpUpgradeEvent offer) {
            // This precedes the codec's choice of how to read the body. An offer of HTTP/2 reaches only the probe.
            RequestHeadProbe.declineUpgrade((HttpRequestPacket) offer.getHttpHeader());
        } else if (ResponseCompleteEvent.TYPE.equals(event.type())) {
            Exchange exchange = Admission.exchangeOf(HttpContext.get(filters).getRequest());
            if (exchange != null) {
                exchange.completeResponse();
            }
        }
        return filters.getInvokeAction();
    }
}
