package io.mq.core.broker.backup;

import io.mq.core.config.Configuration;
import io.mq.core.config.SnapshotSettings;
import java.time.Duration;
import java.util.Optional;

/** The values of the {@link SnapshotSettings}. */
public record SnapshotConfig(Optional<Duration> interval, int keep, long bytesPerSecond, Duration cleanupInterval) {

    public static SnapshotConfig from(Configuration configuration) {
        return new SnapshotConfig(
                configuration.get(SnapshotSettings.INTERVAL),
                configuration.get(SnapshotSettings.KEEP),
                configuration.get(SnapshotSettings.BYTES_PER_SECOND),
                configuration.get(SnapshotSettings.CLEANUP_INTERVAL));
    }
}
