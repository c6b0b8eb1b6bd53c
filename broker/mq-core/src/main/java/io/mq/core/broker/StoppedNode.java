package io.mq.core.broker;

import io.mq.core.broker.metrics.BrokerListener;
import io.mq.core.broker.shard.BrokerPlatform;
import io.mq.core.config.NodeSettings;
import io.mq.core.config.ProcessSource;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupReport;
import io.mq.core.storage.directory.DataDirectory;
import java.io.Closeable;
import java.nio.file.Path;

/**
 * Lets the launcher find and lock the data directory of a stopped node, in order to change files there safely.
 *
 * <p>The method signatures use only JDK types, because the launcher loads this class through a separate class loader.
 * Errors are reported through {@link StartupReport}.
 */
public final class StoppedNode {

    private StoppedNode() {}

    /** Returns the configured data directory, or an empty string if the configuration is invalid. */
    public static String dataDirectory() {
        try {
            return ProcessSource.read().get(NodeSettings.DATA_DIR).toString();
        } catch (StartupException e) {
            StartupReport.calledByLauncher();
            StartupReport.failed(e);
            return "";
        }
    }

    /**
     * Locks a data directory, so that no node can start in it until the returned lock is closed. A missing directory is
     * created and initialized, as at a node's first start.
     */
    public static Closeable lock(String dataDirectory) {
        BrokerPlatform platform = BrokerPlatform.real(BrokerListener.NONE);
        try {
            return DataDirectory.open(
                    platform.disk(),
                    Path.of(dataDirectory),
                    platform.newNodeId(),
                    platform.clock().instant());
        } catch (StartupException e) {
            StartupReport.calledByLauncher();
            StartupReport.failed(e);
            return () -> {};
        }
    }
}
