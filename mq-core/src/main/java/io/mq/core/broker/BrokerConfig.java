package io.mq.core.broker;

import io.mq.core.config.Configuration;
import io.mq.core.config.DeliverySettings;
import io.mq.core.config.LimitSettings;
import io.mq.core.config.NodeSettings;
import io.mq.core.config.StorageSettings;
import io.mq.core.delivery.DeliveryConfig;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.file.NioDisk;
import io.mq.core.journal.RaftJournalConfig;
import io.mq.core.memory.MemoryLimits;
import io.mq.core.seal.MasterSecrets;
import java.nio.file.Path;
import java.time.Duration;

/** Everything that a broker is told at its start. */
public record BrokerConfig(
        Path dataDirectory,
        ShardDataConfig data,
        DeliveryConfig delivery,
        Limits limits,
        Upkeep.Schedule upkeep,
        int segmentBytes,
        long freeBytesMin,
        int deliveryThreads,
        MemoryLimits memory,
        Duration upgradeDelay,
        MasterSecrets masterKeys) {

    /** Up to this size, a small entry of the replicated log costs about as much as a large one. */
    private static final int ENTRY_BYTES_MAX = 1 << 20;

    /** While this many entries are in flight, commands that arrive are gathered for the next entry. */
    private static final int ENTRIES_IN_FLIGHT_MAX = 4;

    public BrokerConfig {
        long missing = (long) limits.messageBytesMax()
                + Limits.OVERHEAD_BYTES
                - data.journal().commandBytesMax();
        if (missing > 0) {
            throw new StartupException(
                    StartupFailure.BAD_CONFIGURATION,
                    "mq.limits.message-bytes-max=%d does not fit a journal file: raise mq.journal.file-bytes to at least %d"
                            .formatted(limits.messageBytesMax(), data.journal().fileBytes() + missing));
        }
    }

    /**
     * Sizes of a journal that a node has in common with others.
     *
     * @param shards how many of them there are
     */
    RaftJournalConfig raftJournal(int shards) {
        int commandBytesMax =
                Math.min(data.journal().commandBytesMax(), limits.batchBytesMax() + Limits.OVERHEAD_BYTES);
        int entryBytesMax = Math.min(ENTRY_BYTES_MAX, commandBytesMax);
        // A shard that commits nothing must leave some of the node's share to the others.
        int queueBytesMax = data.journal().queueBytesMax() / 4 * (shards == 1 ? 4 : 3);
        return new RaftJournalConfig(
                commandBytesMax, entryBytesMax, Math.max(entryBytesMax, queueBytesMax), ENTRIES_IN_FLIGHT_MAX);
    }

    /** @throws StartupException where values do not go together */
    public static BrokerConfig from(Configuration configuration) {
        return from(configuration, Runtime.getRuntime().maxMemory());
    }

    /** The same for a given limit of the heap. */
    public static BrokerConfig from(Configuration configuration, long heapBytes) {
        MemoryLimits memory = MemoryLimits.from(configuration, heapBytes);
        return new BrokerConfig(
                configuration.get(NodeSettings.DATA_DIR).toAbsolutePath().normalize(),
                ShardDataConfig.from(configuration, memory),
                new DeliveryConfig(
                        configuration.get(DeliverySettings.STALL_TIMEOUT),
                        configuration.get(LimitSettings.SUBSCRIPTIONS_MAX),
                        configuration.get(LimitSettings.GROUPS_MAX),
                        configuration.get(LimitSettings.GROUP_MEMBERS_MAX)),
                Limits.from(configuration),
                Upkeep.Schedule.from(configuration),
                Math.toIntExact(configuration.get(StorageSettings.SEGMENT_BYTES)),
                configuration.get(StorageSettings.FREE_BYTES_MIN),
                configuration.get(DeliverySettings.DELIVERY_THREADS),
                memory,
                configuration.get(NodeSettings.UPGRADE_DELAY),
                MasterSecrets.from(configuration, NioDisk.reading()));
    }
}
