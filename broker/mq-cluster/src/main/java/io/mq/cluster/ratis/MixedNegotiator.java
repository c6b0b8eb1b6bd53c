package io.mq.cluster.ratis;

import io.mq.core.tls.LiveCertificates;
import io.mq.core.tls.ServerTls;
import javax.net.ssl.SSLException;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiationEvent;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiators;
import org.apache.ratis.thirdparty.io.grpc.netty.ProtocolNegotiationEvent;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelPipeline;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ClientAuth;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.apache.ratis.thirdparty.io.netty.handler.timeout.ReadTimeoutHandler;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;

/**
 * Lets the Raft port accept both TLS and plaintext connections while a cluster migrates to TLS. The class that does the
 * same for the client port cannot be reused here, because Ratis uses shaded copies of gRPC and Netty.
 */
final class MixedNegotiator implements ProtocolNegotiator {

    /** How long a new connection may stay silent. A replica sends its first bytes immediately after connecting. */
    private static final int FIRST_BYTE_TIMEOUT_SECONDS = 10;

    private final ProtocolNegotiator plain = InternalProtocolNegotiators.serverPlaintext();
    private final ProtocolNegotiator tls;

    MixedNegotiator(LiveCertificates certificates) {
        SslContextBuilder server = SslContextBuilder.forServer(certificates.keyManager())
                .trustManager(certificates.trustManager())
                .clientAuth(ClientAuth.REQUIRE);
        try {
            tls = InternalProtocolNegotiators.serverTls(
                    GrpcSslContexts.configure(server, SslProvider.JDK).build());
        } catch (SSLException e) {
            throw new IllegalStateException("this JVM does not support TLS", e);
        }
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler http2) {
        return new ReadTimeoutHandler(FIRST_BYTE_TIMEOUT_SECONDS) {
            @Override
            public void userEventTriggered(ChannelHandlerContext context, Object event) {
                // Drop gRPC's negotiation event for now. channelRead() fires it again after installing the TLS or
                // plaintext handler.
                if (!(event instanceof ProtocolNegotiationEvent)) {
                    context.fireUserEventTriggered(event);
                }
            }

            @Override
            public void channelRead(ChannelHandlerContext context, Object first) {
                ChannelPipeline pipeline = context.pipeline();
                pipeline.replace(this, null, choose((ByteBuf) first).newHandler(http2));
                pipeline.fireUserEventTriggered(InternalProtocolNegotiationEvent.getDefault())
                        .fireChannelRead(first);
            }
        };
    }

    private ProtocolNegotiator choose(ByteBuf first) {
        return first.getByte(first.readerIndex()) == ServerTls.HANDSHAKE ? tls : plain;
    }

    @Override
    public AsciiString scheme() {
        return tls.scheme();
    }

    @Override
    public void close() {
        plain.close();
        tls.close();
    }
}
