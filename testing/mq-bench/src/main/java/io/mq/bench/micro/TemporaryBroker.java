package io.mq.bench.micro;

import io.mq.bench.server.Directories;
import io.mq.core.broker.Broker;
import io.mq.core.broker.BrokerConfig;
import io.mq.core.broker.metrics.BrokerListener;
import io.mq.core.broker.shard.BrokerPlatform;
import io.mq.core.checkpoint.CheckpointStore;
import io.mq.core.config.Configuration;
import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.StateImage;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** A broker with default settings in a temporary directory on disk. Closing it deletes the directory. */
record TemporaryBroker(Broker broker, Path directory) implements Closeable {

    private static final String MASTER_KEY = "5a".repeat(32);

    /** @param isEncrypted whether encryption at rest is enabled */
    static TemporaryBroker open(boolean isEncrypted) throws IOException {
        return open(
                Map.of("mq.encryption.master-key", isEncrypted ? MASTER_KEY : ""),
                Runtime.getRuntime().maxMemory());
    }

    /** @param heapBytes the heap size from which the broker derives its memory budget */
    static TemporaryBroker open(Map<String, String> more, long heapBytes) throws IOException {
        Path directory = Files.createTempDirectory("mq-micro");
        Map<String, String> settings = new HashMap<>(more);
        settings.put("mq.data-dir", directory.resolve("data").toString());
        settings.put("mq.storage.free-bytes-min", "0");
        Broker broker = Broker.open(
                BrokerConfig.from(
                        Configuration.read(settings.keySet(), key -> Optional.ofNullable(settings.get(key))),
                        heapBytes),
                BrokerPlatform.real(BrokerListener.NONE),
                path -> new NoStore());
        return new TemporaryBroker(broker, directory);
    }

    @Override
    public void close() throws IOException {
        broker.close();
        Directories.delete(directory);
    }

    /** Discards checkpoints, because this broker is never restarted. */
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
