package io.mq.web.grizzly;

import io.mq.core.tls.NodeTls;
import io.mq.core.tls.ServerTls;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import org.glassfish.grizzly.Buffer;
import org.glassfish.grizzly.Connection;
import org.glassfish.grizzly.filterchain.Filter;
import org.glassfish.grizzly.filterchain.FilterChain;
import org.glassfish.grizzly.filterchain.FilterChainBuilder;
import org.glassfish.grizzly.filterchain.FilterChainContext;
import org.glassfish.grizzly.filterchain.FilterChainEvent;
import org.glassfish.grizzly.filterchain.NextAction;
import org.glassfish.grizzly.memory.Buffers;
import org.glassfish.grizzly.nio.transport.TCPNIOTransport;
import org.glassfish.grizzly.ssl.SSLBaseFilter;
import org.glassfish.grizzly.ssl.SSLConnectionContext;
import org.glassfish.grizzly.ssl.SSLEngineConfigurator;
import org.glassfish.grizzly.ssl.SSLUtils;

/**
 * Adds TLS to Payara's HTTP listener. The filter uses the same certificates as the gRPC server, including renewed ones,
 * and can accept plaintext on the same port. Payara's own TLS settings support neither.
 */
public final class TlsFilter extends SSLBaseFilter {

    private static final String PLAIN = "io.mq.plain";

    private static final String NO_TLS = "this address requires TLS; retry with https://";

    private final ServerTls tls;
    private final SSLContext context;

    private TlsFilter(ServerTls tls, SSLContext context) {
        super(new SSLEngineConfigurator(context, false, false, false), false);
        this.tls = tls;
        this.context = context;
        setRenegotiationDisabled(true);
    }

    /** Enables TLS for new connections. */
    public static void install(TCPNIOTransport transport, ServerTls tls) {
        FilterChainBuilder chain = FilterChainBuilder.stateless();
        for (Filter filter : (FilterChain) transport.getProcessor()) {
            chain.add(filter);
        }
        // Insert the TLS filter directly after the transport filter at index 0, which reads from the socket.
        chain.add(1, new TlsFilter(tls, tls.context()));
        // The new chain deliberately does not offer HTTP/2 over TLS (ALPN). Payara's HTTP/2 implementation loses
        // requests when a browser sends many at once.
        transport.setProcessor(chain.build());
    }

    /** Returns the client's certificate chain, leaf first, or an empty list if the client presented none. */
    static List<X509Certificate> clientCertificates(Connection<?> connection) {
        SSLEngine engine = SSLUtils.getSSLEngine(connection);
        return engine == null ? List.of() : NodeTls.clientCertificates(engine.getSession());
    }

    /** Does nothing. Grizzly's implementation would start TLS before it is known whether the client uses TLS. */
    @Override
    public void onAdded(FilterChain chain) {}

    @Override
    public void onRemoved(FilterChain chain) {}

    @Override
    public NextAction handleRead(FilterChainContext filters) throws IOException {
        Connection<?> connection = filters.getConnection();
        if (isPlain(connection)) {
            return filters.getInvokeAction();
        }
        if (SSLUtils.getSSLEngine(connection) == null) {
            Buffer first = filters.getMessage();
            if (first.get(first.position()) != ServerTls.HANDSHAKE) {
                return withoutTls(filters);
            }
            begin(connection);
        }
        try {
            return super.handleRead(filters);
        } catch (SSLException e) {
            sendAlert(filters);
            throw e;
        }
    }

    /** Forwards a request that arrives in one read with a TLS 1.3 half-close. Grizzly would drop it. */
    @Override
    @SuppressWarnings("ReferenceEquality") // The buffers are compared by identity.
    protected NextAction unwrapAll(FilterChainContext filters, SSLConnectionContext ssl) throws SSLException {
        Object encrypted = filters.getMessage();
        NextAction next = super.unwrapAll(filters, ssl);
        SSLEngine engine = ssl.getSslEngine();
        Buffer decrypted = filters.getMessage();
        return engine.isInboundDone() && !engine.isOutboundDone() && decrypted != encrypted && decrypted.hasRemaining()
                ? filters.getInvokeAction()
                : next;
    }

    /** Sends the pending TLS alert. The client would otherwise see only a closed connection. */
    private static void sendAlert(FilterChainContext filters) throws SSLException {
        SSLEngine engine = SSLUtils.getSSLEngine(filters.getConnection());
        ByteBuffer alert = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        if (engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP) {
            engine.wrap(ByteBuffer.allocate(0), alert);
            filters.write(Buffers.wrap(filters.getMemoryManager(), alert.flip()));
        }
    }

    private void begin(Connection<?> connection) throws IOException {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(false);
        engine.setSSLParameters(tls.parameters());
        notifyHandshakeInit(connection, engine);
        engine.beginHandshake();
        obtainSslConnectionContext(connection).configure(engine);
        notifyHandshakeStart(connection);
    }

    private NextAction withoutTls(FilterChainContext filters) {
        Connection<?> connection = filters.getConnection();
        connection.getAttributes().setAttribute(PLAIN, true);
        if (tls.acceptsPlaintext()) {
            return filters.getInvokeAction();
        }
        byte[] response =
                ("HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nConnection: close\r\nContent-Length: "
                                + (NO_TLS.length() + 1) + "\r\n\r\n" + NO_TLS + "\n")
                        .getBytes(StandardCharsets.US_ASCII);
        filters.write(Buffers.wrap(filters.getMemoryManager(), response));
        connection.closeSilently();
        return filters.getStopAction();
    }

    private static boolean isPlain(Connection<?> connection) {
        return connection.getAttributes().getAttribute(PLAIN) != null;
    }

    @Override
    public NextAction handleWrite(FilterChainContext filters) throws IOException {
        return isPlain(filters.getConnection()) ? filters.getInvokeAction() : super.handleWrite(filters);
    }

    @Override
    public NextAction handleEvent(FilterChainContext filters, FilterChainEvent event) throws IOException {
        return isPlain(filters.getConnection()) ? filters.getInvokeAction() : super.handleEvent(filters, event);
    }
}
