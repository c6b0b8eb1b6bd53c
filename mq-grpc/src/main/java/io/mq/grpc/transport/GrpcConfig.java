package io.mq.grpc.transport;

import io.mq.core.config.AccessSettings;
import io.mq.core.config.Configuration;
import io.mq.core.config.DeliverySettings;
import io.mq.core.config.GrpcSettings;
import io.mq.core.config.LimitSettings;
import io.mq.core.config.NodeSettings;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;

/**
 * The listen addresses, limits and timeouts of the gRPC server.
 *
 * @param messageBytesMax the maximum size of an application message; a gRPC request may be larger by its framing and
 *     other fields
 * @param resetsPerConnectionMax the number of calls that one connection may reset within {@link #RESET_WINDOW}
 * @param shutdownGrace how long in-flight calls may take to finish at shutdown
 * @param heartbeatInterval the interval between heartbeats to a consumer
 * @param releaseTimeout how long a consumer may take to release a revoked partition
 * @param isReflectionOpen whether server reflection is available without authentication
 */
public record GrpcConfig(
        List<InetSocketAddress> addresses,
        int messageBytesMax,
        int connectionsMax,
        int callsPerConnectionMax,
        int resetsPerConnectionMax,
        Duration keepaliveTime,
        Duration keepaliveTimeout,
        Duration shutdownGrace,
        Duration heartbeatInterval,
        Duration releaseTimeout,
        boolean isReflectionOpen) {

    public static final Duration RESET_WINDOW = Duration.ofSeconds(10);

    /** The allowance for a request's framing and other fields, in addition to {@link #messageBytesMax}. */
    private static final int FRAME_OVERHEAD_BYTES = 1 << 20;

    public static GrpcConfig from(Configuration configuration) {
        return new GrpcConfig(
                ListenAddresses.of(configuration),
                Math.toIntExact(configuration.get(LimitSettings.MESSAGE_BYTES_MAX)),
                configuration.get(GrpcSettings.CONNECTIONS_MAX),
                configuration.get(GrpcSettings.CALLS_MAX),
                configuration.get(GrpcSettings.RESETS_MAX),
                configuration.get(GrpcSettings.KEEPALIVE_TIME),
                configuration.get(GrpcSettings.KEEPALIVE_TIMEOUT),
                configuration.get(NodeSettings.SHUTDOWN_GRACE),
                configuration.get(GrpcSettings.HEARTBEAT_INTERVAL),
                configuration.get(DeliverySettings.RELEASE_TIMEOUT),
                configuration.get(AccessSettings.OPEN_REFLECTION));
    }

    public int frameBytesMax() {
        return messageBytesMax + FRAME_OVERHEAD_BYTES;
    }
}
