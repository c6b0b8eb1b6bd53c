package io.mq.core.broker.repair;

import io.mq.core.message.PartitionId;
import io.mq.core.objectstore.ObjectStore;
import io.mq.core.storage.repair.SegmentRepair;
import io.mq.core.storage.segment.SegmentVersion;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;

/**
 * A possible copy of a segment file. It may be damaged or incomplete, and it is empty if the place has no such segment.
 *
 * @param place where the copy is, such as "node 'n2'"
 * @param content opens the copy; this and reading may block for a long time
 */
public record SegmentCopy(String place, SegmentVersion version, ObjectStore.Content content) {

    /** Creates a copy of an original segment. */
    public SegmentCopy(String place, long baseOffset, ObjectStore.Content content) {
        this(place, SegmentVersion.original(baseOffset), content);
    }

    public long baseOffset() {
        return version.baseOffset();
    }

    /** Opens the copy to find out whether the place has any of it. */
    public boolean isEmpty() throws IOException {
        try (InputStream in = content.open()) {
            return in.read() < 0;
        }
    }

    /** Finds copies on the other replicas. */
    @FunctionalInterface
    public interface Replicas {

        /** Returns a copy of an original segment for each other replica of a shard, without contacting them. */
        List<SegmentCopy> copies(int shard, PartitionId log, long baseOffset) throws IOException;

        /**
         * Returns the other replicas' versions of a compacted log by their places, without contacting them.
         *
         * @param horizon the offset before which this node may have removed tombstones
         */
        default Map<String, SegmentRepair.OtherVersion> versions(int shard, PartitionId log, long horizon)
                throws IOException {
            return Map.of();
        }
    }
}
