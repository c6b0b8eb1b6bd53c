package io.mq.core.broker.tier;

import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.Shards;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.TieredSegment;
import io.mq.core.objectstore.StoredObject;
import io.mq.core.state.log.Logs;
import io.mq.core.state.table.StateImage;
import io.mq.core.storage.LogTier;
import io.mq.core.storage.SegmentLog;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Tells snapshots and the cleanup of the object store which objects tiered storage needs. */
public final class TierObjects {

    private TierObjects() {}

    public static StoredObject of(TieredSegment segment) {
        return new StoredObject(segment.objectName(), segment.bytes(), segment.crc());
    }

    /** Returns the objects to which a shard's state refers, sorted by name. */
    public static List<StoredObject> of(StateImage image) {
        return image.rows(Logs.TIERED).values().stream()
                .filter(segment -> !segment.isSkipped())
                .map(TierObjects::of)
                .sorted(Comparator.comparing(StoredObject::name))
                .toList();
    }

    /**
     * Returns whether no log refers to an object, and none ever will. Returns false for an unknown kind of name. Call
     * this after listing the object and then waiting for {@link Shards#caughtUp}. May block on the state machines.
     */
    public static boolean isDead(Shards shards, String name) {
        Optional<TieredSegment> object = TieredSegment.parse(name, 0);
        if (object.isEmpty() || !shards.all().stream().allMatch(shard -> isDeadIn(shard, object.get()))) {
            return false;
        }
        // Check again between commands. The first check may have seen a change that is not durable yet, or the empty
        // state of a replica that is installing a snapshot.
        return shards.all().stream()
                .allMatch(shard -> shard.journal()
                        .view(applied -> shard.journal().isHealthy() && isDeadIn(shard, object.get()))
                        .exceptionally(failure -> false)
                        .join());
    }

    private static boolean isDeadIn(Shard shard, TieredSegment object) {
        PartitionId partition = object.partition();
        Optional<LogTier> tier = shard.state().logs().find(partition).map(SegmentLog::tier);
        if (tier.isPresent()) {
            return object.endOffset() <= tier.get().end()
                    && tier.get()
                            .findRow(object.baseOffset())
                            .filter(segment ->
                                    segment.isSkipped() || segment.objectName().equals(object.objectName()))
                            .isEmpty();
        }
        // This shard has no such log, so it was deleted or belongs to another shard. However, keep the object if the
        // catalog has never contained its partition.
        return shard.number() > 0
                || shard.state().hasDeleted(partition.topicId())
                || shard.state()
                        .catalog()
                        .find(partition.topicId())
                        .filter(topic -> partition.partition() < topic.partitions())
                        .isPresent();
    }
}
