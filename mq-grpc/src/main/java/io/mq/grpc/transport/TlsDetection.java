package io.mq.grpc.transport;

import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.mq.core.tls.NodeDialing;
import io.mq.core.tls.ServerTls;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.AsciiString;
import io.netty.util.concurrent.Future;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/**
 * Negotiates TLS or plaintext for each connection, depending on the first byte that the client sends. Used when the
 * server accepts both on one port.
 */
public final class TlsDetection implements ProtocolNegotiator {

    /** How long a new connection may take to send its first byte. The TLS handshake then has an equal timeout. */
    private static final long FIRST_BYTE_TIMEOUT_SECONDS = 10;

    private final ProtocolNegotiator tls;
    private final ProtocolNegotiator plain;

    private TlsDetection(ProtocolNegotiator tls, ProtocolNegotiator plain) {
        this.tls = tls;
        this.plain = plain;
    }

    public static ProtocolNegotiator of(Optional<ServerTls> server) {
        if (server.isEmpty()) {
            return InternalProtocolNegotiators.serverPlaintext();
        }
        ProtocolNegotiator tls = InternalProtocolNegotiators.serverTls(context(server.get()));
        return server.get().acceptsPlaintext()
                ? new TlsDetection(tls, InternalProtocolNegotiators.serverPlaintext())
                : tls;
    }

    private static SslContext context(ServerTls server) {
        SslContextBuilder builder = SslContextBuilder.forServer(server.keyManager())
                .clientAuth(server.trustManager().isPresent() ? ClientAuth.OPTIONAL : ClientAuth.NONE);
        server.trustManager().ifPresent(builder::trustManager);
        return built(GrpcSslContexts.configure(builder, SslProvider.JDK)
                .protocols(ServerTls.PROTOCOLS)
                .ciphers(ServerTls.CIPHERS)
                .sessionTimeout(ServerTls.SESSION_SECONDS)
                .sessionCacheSize(ServerTls.SESSIONS_MAX));
    }

    /** Creates the TLS context for outgoing connections to other nodes. */
    public static SslContext context(NodeDialing dialing) {
        SslContextBuilder builder =
                SslContextBuilder.forClient().keyManager(dialing.keyManager()).trustManager(dialing.trustManager());
        return new DelegatingSslContext(built(GrpcSslContexts.configure(builder, SslProvider.JDK))) {
            @Override
            protected void initEngine(SSLEngine engine) {
                engine.setSSLParameters(NodeDialing.withNodeServerName(engine.getSSLParameters()));
            }
        };
    }

    private static SslContext built(SslContextBuilder builder) {
        try {
            return builder.build();
        } catch (SSLException e) {
            throw new IllegalStateException("this Java runtime does not support TLS", e);
        }
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler http2) {
        return new FirstByte(http2);
    }

    @Override
    public AsciiString scheme() {
        return plain.scheme();
    }

    @Override
    public void close() {
        tls.close();
        plain.close();
    }

    private final class FirstByte extends ChannelInboundHandlerAdapter {

        private final GrpcHttp2ConnectionHandler http2;

        /** The negotiation event that starts gRPC's handlers. Held back until the protocol is known. */
        private Object start;

        private Future<?> timeout;

        FirstByte(GrpcHttp2ConnectionHandler http2) {
            this.http2 = http2;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            timeout = context.executor()
                    .schedule(
                            () -> {
                                var _ = context.close();
                            },
                            FIRST_BYTE_TIMEOUT_SECONDS,
                            TimeUnit.SECONDS);
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext context) {
            timeout.cancel(false);
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof ProtocolNegotiationEvent) {
                start = event;
            } else {
                context.fireUserEventTriggered(event);
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            boolean isTls = bytes.getByte(bytes.readerIndex()) == ServerTls.HANDSHAKE;
            ChannelPipeline pipeline = context.pipeline();
            pipeline.replace(this, null, (isTls ? tls : plain).newHandler(http2));
            // Fire from the head of the pipeline rather than from this context. gRPC inserts Netty's TLS handler before
            // this position, and that handler must not be skipped.
            pipeline.fireUserEventTriggered(start);
            pipeline.fireChannelRead(bytes);
        }
    }
}
