package io.mq.bench.micro;

import io.mq.core.broker.ScratchBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;

/** Opens brokers with default settings in temporary directories on disk. */
final class TemporaryBroker {

    private static final String MASTER_KEY = "5a".repeat(32);

    private TemporaryBroker() {}

    /** @param isEncrypted whether encryption at rest is enabled */
    static ScratchBroker open(boolean isEncrypted) throws IOException {
        return ScratchBroker.open(
                Files.createTempDirectory("mq-micro"),
                Map.of("mq.encryption.master-key", isEncrypted ? MASTER_KEY : ""),
                Runtime.getRuntime().maxMemory());
    }
}
