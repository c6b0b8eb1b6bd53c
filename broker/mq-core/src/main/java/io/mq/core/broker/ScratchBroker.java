package io.mq.core.broker;

import io.mq.core.broker.metrics.BrokerListener;
import io.mq.core.broker.shard.BrokerPlatform;
import io.mq.core.checkpoint.CheckpointStore;
import io.mq.core.config.Configuration;
import io.mq.core.config.NodeSettings;
import io.mq.core.config.StorageSettings;
import io.mq.core.error.StartupException;
import io.mq.core.file.NioDisk;
import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.StateImage;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** A single-node broker whose data is not meant to survive. It stores no checkpoints, and closing it deletes its files. */
public record ScratchBroker(Broker broker, Configuration configuration) implements Closeable {

    /**
     * @param directory the data directory, which must be empty or missing
     * @param settings the settings that differ from the defaults
     * @param heapBytes the heap size from which the broker derives its memory budget
     */
    public static ScratchBroker open(Path directory, Map<String, String> settings, long heapBytes) throws IOException {
        Map<String, String> all = new HashMap<>(settings);
        all.put(NodeSettings.DATA_DIR.key(), directory.toString());
        all.put(StorageSettings.FREE_BYTES_MIN.key(), "0");
        Configuration configuration = Configuration.read(all.keySet(), key -> Optional.ofNullable(all.get(key)));
        BrokerPlatform platform = BrokerPlatform.real(BrokerListener.NONE);
        if (!platform.disk().list(directory).isEmpty()) {
            throw new DirectoryNotEmptyException(directory.toString());
        }
        try {
            return new ScratchBroker(
                    Broker.open(BrokerConfig.from(configuration, heapBytes), platform, path -> new NoStore()),
                    configuration);
        } catch (StartupException e) {
            platform.disk().deleteTree(directory);
            throw e;
        }
    }

    @Override
    public void close() throws IOException {
        broker.close();
        new NioDisk().deleteTree(broker.status().dataDirectory());
    }

    private static final class NoStore implements CheckpointStore {

        @Override
        public StateImage load() {
            return StateImage.EMPTY;
        }

        @Override
        public void save(StateDelta delta) {}

        @Override
        public void replace(StateImage image) {}

        @Override
        public void close() {}
    }
}
