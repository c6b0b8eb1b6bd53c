package io.mq.core.backup;

import io.mq.core.objectstore.History;
import io.mq.core.objectstore.StoredObject;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a node knows when it has begun a {@linkplain BeginStoreEpochCommand store epoch}. No snapshot from an earlier
 * epoch can be committed any more.
 *
 * @param lastNumber the number of the last committed snapshot, or 0
 * @param lastEpoch the epoch in which that snapshot was committed
 * @param snapshots the history's snapshots that are in the store, newest first
 */
public record StoreEpoch(History history, long epoch, long lastNumber, long lastEpoch, List<SnapshotId> snapshots) {

    /** Captures the stem, the epoch, the snapshot number and the checksum in the name of an image or a part. */
    private static final Pattern UPLOADED =
            Pattern.compile("((?:images|backup)/.*?)(?:-e([0-9]{1,18}))?-([0-9]{1,18})-([0-9a-f]{8})");

    /** Returns the last committed snapshot, unless the store lacks it, for example after a change of the URL. */
    public Optional<SnapshotId> last() {
        return snapshots.stream().filter(id -> id.number() == lastNumber).findFirst();
    }

    public SnapshotId next() {
        return new SnapshotId(history, lastNumber + 1);
    }

    /** Names an upload. No other epoch writes that name, so a former leader's cleanup cannot delete the object. */
    StoredObject name(String stem, long bytes, int crc) {
        return StoredObject.named(stem + "-e" + epoch + "-" + next().number(), bytes, crc);
    }

    /** Returns the number of the snapshot that has uploaded an object, or 0 for any other object. */
    static long numberOf(String name) {
        Matcher parts = UPLOADED.matcher(name);
        return parts.matches() ? Long.parseLong(parts.group(3)) : 0;
    }

    /** Returns the part of a name that is the same for all uploads of the same content. */
    static String contentOf(String name) {
        return UPLOADED.matcher(name).replaceFirst("$1-$4");
    }

    /** Returns whether an object belongs to an attempt at a snapshot that can no longer be committed. */
    boolean isLeftover(String name) {
        Matcher parts = UPLOADED.matcher(name);
        return parts.matches()
                && Long.parseLong(parts.group(3)) == next().number()
                && (parts.group(2) == null || Long.parseLong(parts.group(2)) < epoch);
    }
}
