package io.mq.core.broker;

import io.mq.core.broker.metadata.MetadataMemory;
import io.mq.core.broker.repair.CorruptionReports;
import io.mq.core.broker.repair.SegmentCopy;
import io.mq.core.broker.repair.SegmentRepairer;
import io.mq.core.broker.shard.DiskSpace;
import io.mq.core.broker.shard.LevelGate;
import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.Shards;
import io.mq.core.broker.shard.TransactionMemory;
import io.mq.core.broker.tier.Tiering;
import io.mq.core.objectstore.ObjectStore;
import io.mq.core.storage.directory.ReserveFile;
import io.mq.core.storage.repair.Scrubber;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;

/** The recovered shards, and the components that look after their files. {@link StorageOpener} creates them. */
record StorageParts(
        Shards shards,
        List<LevelGate> gates,
        List<StateChangeRelay> relays,
        MetadataMemory metadata,
        TransactionMemory transactionMemory,
        Optional<ObjectStore> objectStore,
        Tiering tiering,
        DiskSpace diskSpace,
        CorruptionReports corruptionReports,
        Scrubber scrubber,
        SegmentRepairer repairer) {

    void startRepairs(Optional<SegmentCopy.Replicas> replicas) {
        tiering.store().ifPresent(store -> replicas.ifPresent(store.repair()::useReplicas));
        repairer.start(replicas);
    }

    void startTiering(ScheduledExecutorService scheduler) {
        tiering.start(scheduler, diskSpace, corruptionReports::found);
    }

    /** Passes the shards' needs for disk space to the reserve file, and lets it shrink or grow. */
    void updateReserve(ReserveFile reserve) throws IOException {
        for (Shard shard : shards.all()) {
            if (diskSpace.isFull()) {
                reserve.awaitingDeletion(shard.state().logs().expiredBytes());
            }
            if (shard.data().takeReserveRequest()) {
                reserve.raftLogStopped();
            }
            if (shard.state().logs().takeTrimmed()) {
                // Only a checkpoint deletes the trimmed segments.
                reserve.topicTrimmed();
                shard.data().checkpointer().requestCheckpoint();
            }
        }
        if (reserve.adjust(shards.state().topicCount())) {
            shards.all().forEach(shard -> shard.data().checkpointer().requestCheckpoint());
        }
    }
}
