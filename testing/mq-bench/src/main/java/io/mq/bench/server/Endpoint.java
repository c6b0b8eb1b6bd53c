package io.mq.bench.server;

import io.grpc.ManagedChannel;
import io.mq.client.MqClient;
import io.mq.testkit.process.Login;

/** The {@code host:port} address of a server, and the TLS settings and credentials for connecting to it. */
public record Endpoint(String address, Login login) {

    private static final int MESSAGE_BYTES_MAX = 64 << 20;

    /** Returns an endpoint without TLS or authentication. */
    public static Endpoint open(String address) {
        return new Endpoint(address, Login.NONE);
    }

    /** Creates a channel. Its callbacks run on the Netty event loop thread, so they must be short. */
    public ManagedChannel connect() {
        return login.channel(address)
                .directExecutor()
                .maxInboundMessageSize(MESSAGE_BYTES_MAX)
                .build();
    }

    /** Creates an mq client with default settings. */
    public MqClient client() {
        return login.applyTo(MqClient.forTarget(address)).build();
    }
}
