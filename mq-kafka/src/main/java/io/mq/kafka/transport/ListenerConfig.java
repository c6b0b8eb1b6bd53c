package io.mq.kafka.transport;

import io.mq.core.config.Configuration;
import io.mq.core.config.KafkaSettings;
import io.mq.core.config.LimitSettings;
import io.mq.core.config.NodeSettings;
import io.mq.core.config.SocketAddresses.HostAndPort;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import java.time.Duration;

/** The address, limits and timeouts of the Kafka listener. */
public record ListenerConfig(
        HostAndPort address, int frameBytesMax, int connectionsMax, Duration idleTimeout, Duration shutdownGrace) {

    /** The allowance for the rest of a request with the largest message. */
    private static final int FRAME_OVERHEAD_BYTES = 4 << 20;

    /** @throws StartupException if the listener's settings are inconsistent with each other */
    public static ListenerConfig from(Configuration configuration) {
        long session = configuration.get(KafkaSettings.SESSION_TIMEOUT).toMillis();
        long heartbeat = configuration.get(KafkaSettings.HEARTBEAT_INTERVAL).toMillis();
        if (session <= heartbeat) {
            throw new StartupException(
                    StartupFailure.BAD_CONFIGURATION,
                    "mq.kafka.session-timeout=%dms would end sessions between two heartbeats: raise it, or lower mq.kafka.heartbeat-interval=%dms"
                            .formatted(session, heartbeat));
        }
        return new ListenerConfig(
                configuration.get(KafkaSettings.ADDR).orElseThrow(),
                Math.toIntExact(configuration.get(LimitSettings.MESSAGE_BYTES_MAX) + FRAME_OVERHEAD_BYTES),
                configuration.get(KafkaSettings.CONNECTIONS_MAX),
                configuration.get(KafkaSettings.IDLE_TIMEOUT),
                configuration.get(NodeSettings.SHUTDOWN_GRACE));
    }
}
