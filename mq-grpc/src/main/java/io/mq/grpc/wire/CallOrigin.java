package io.mq.grpc.wire;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.mq.core.broker.client.ClientInfo;
import io.mq.proto.MessageQueueServiceGrpc;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Set;

/** The headers and addresses that say where a call comes from. */
public final class CallOrigin {

    /** Marks a call as forwarded. The value is the id of the forwarding node. */
    public static final Metadata.Key<String> FORWARDED_BY =
            Metadata.Key.of("mq-forwarded-by", Metadata.ASCII_STRING_MARSHALLER);

    /** Names the client connection of a forwarded call. */
    public static final Metadata.Key<String> CLIENT =
            Metadata.Key.of(ClientInfo.HEADER, Metadata.ASCII_STRING_MARSHALLER);

    private static final Set<String> CONSUMER_STREAMS = Set.of(
            MessageQueueServiceGrpc.getSubscribeMethod().getFullMethodName(),
            MessageQueueServiceGrpc.getConsumeMethod().getFullMethodName(),
            MessageQueueServiceGrpc.getJoinMethod().getFullMethodName());

    private CallOrigin() {}

    /** Returns whether the call is a consumer's stream. */
    public static boolean isConsumer(ServerCall<?, ?> call) {
        return CONSUMER_STREAMS.contains(call.getMethodDescriptor().getFullMethodName());
    }

    /** Returns {@code host:port}, or an empty string if the address is unknown. */
    public static String address(SocketAddress address) {
        return address instanceof InetSocketAddress inet
                ? inet.getAddress().getHostAddress() + ":" + inet.getPort()
                : "";
    }
}
