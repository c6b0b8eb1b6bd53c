package io.mq.grpc;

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
 * Where the server listens and what it lets a client do.
 *
 * @param messageBytesMax the largest message of an application; a call's frame may be larger by what surrounds it
 * @param resetsPerConnectionMax calls that one connection may reset within {@link #RESET_WINDOW}
 * @param shutdownGrace how long calls in flight may take to finish
 * @param heartbeatInterval how often a consumer hears from the server at the least
 * @param releaseTimeout how long a consumer may take to give up a partition
 * @param isReflectionOpen whether that needs no user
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

    static final Duration RESET_WINDOW = Duration.ofSeconds(10);

    /** Names, numbers and framing around the bytes that {@link #messageBytesMax} counts. */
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

    int frameBytesMax() {
        return messageBytesMax + FRAME_OVERHEAD_BYTES;
    }
}
