package io.mq.core.backup;

import io.mq.core.objectstore.CorruptObjectException;
import io.mq.core.objectstore.History;
import io.mq.core.objectstore.NoSuchObjectException;
import io.mq.core.objectstore.ObjectStore;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;

/**
 * Reads and writes the manifests in an object store. Thread-safe; all methods block on the store.
 *
 * <p>A manifest is first staged, then committed in the journal, and only then published. A restore cannot read the
 * journal, so this order keeps it from choosing the uncommitted snapshot of a former leader, whose objects the new
 * leader may already have deleted.
 */
public final class SnapshotRepository {

    static final String STAGED = "staged/";

    /** The manifests of all histories share one prefix, so that listing them does not list any segments. */
    private static final String MANIFESTS = "manifests/";

    private final ObjectStore store;

    /**
     * The snapshots in a store.
     *
     * @param snapshots the snapshots of all histories, newest first
     * @param unreadable describes each manifest that is damaged or too new
     */
    public record Listing(List<SnapshotSummary> snapshots, List<String> unreadable) {}

    public SnapshotRepository(ObjectStore store) {
        this.store = store;
    }

    public Listing list() throws IOException {
        Queue<SnapshotSummary> found = new ConcurrentLinkedQueue<>();
        Queue<String> unreadable = new ConcurrentLinkedQueue<>();
        Transfers.forEach(ids(), id -> {
            try {
                found.add(decode(MANIFESTS + id, ManifestCodec.SUMMARY_BYTES_MAX, ManifestCodec::decodeSummary));
            } catch (CorruptObjectException e) {
                unreadable.add(e.getMessage());
            } catch (NoSuchObjectException e) {
                // The snapshot has just been pruned.
            }
        });
        List<SnapshotSummary> snapshots = new ArrayList<>(found);
        snapshots.sort(Comparator.comparing(each -> each.id().number(), Comparator.reverseOrder()));
        // Within a history, the numbers give the order even if a clock was wrong.
        Map<History, Instant> latest = new HashMap<>();
        snapshots.forEach(each -> latest.putIfAbsent(each.id().history(), each.time()));
        snapshots.sort(Comparator.comparing(each -> latest.get(each.id().history()), Comparator.reverseOrder()));
        return new Listing(snapshots, unreadable.stream().sorted().toList());
    }

    /** Returns the snapshots of one history, newest first. */
    public List<SnapshotId> ids(History history) throws IOException {
        return ids().stream().filter(id -> id.history().equals(history)).toList();
    }

    List<SnapshotId> ids() throws IOException {
        List<SnapshotId> ids = new ArrayList<>();
        store.list(
                MANIFESTS,
                (key, bytes) ->
                        SnapshotId.parse(key.substring(MANIFESTS.length())).ifPresent(ids::add));
        ids.sort(Comparator.comparingLong(SnapshotId::number).reversed());
        return ids;
    }

    /**
     * Reads and verifies a manifest.
     *
     * @throws NoSuchObjectException if the snapshot does not exist
     * @throws CorruptObjectException if the manifest is damaged or too new
     */
    public Manifest read(SnapshotId id) throws IOException {
        return decode(key(id), Integer.MAX_VALUE, ManifestCodec::decode);
    }

    /** Returns empty if the manifest is missing, damaged or too new. */
    public Optional<Manifest> find(SnapshotId id) throws IOException {
        return findAt(key(id));
    }

    boolean hasValidChecksum(SnapshotId id) throws IOException {
        return decode(key(id), Integer.MAX_VALUE, ManifestCodec::findBody).isPresent();
    }

    /** Like {@link #find}, for a committed snapshot that may not be published yet. */
    Optional<Manifest> findCommitted(SnapshotId id, long epoch) throws IOException {
        Optional<Manifest> staged = findAt(id.history().key(STAGED + epoch));
        return staged.isPresent() ? staged : find(id);
    }

    private Optional<Manifest> findAt(String key) throws IOException {
        try {
            return Optional.of(decode(key, Integer.MAX_VALUE, ManifestCodec::decode));
        } catch (NoSuchObjectException | CorruptObjectException e) {
            return Optional.empty();
        }
    }

    private <T> T decode(String key, int bytesMax, Function<byte[], T> decoder) throws IOException {
        try (InputStream in = store.get(key)) {
            return decoder.apply(in.readNBytes(bytesMax));
        } catch (IllegalArgumentException e) {
            throw new CorruptObjectException(store, key, e.getMessage());
        }
    }

    public void stage(Manifest manifest, long epoch) throws IOException {
        byte[] bytes = ManifestCodec.encode(manifest);
        store.put(manifest.id().history().key(STAGED + epoch), bytes.length, () -> new ByteArrayInputStream(bytes));
    }

    /**
     * Makes a committed snapshot visible.
     *
     * @throws NoSuchObjectException if no manifest was staged in that epoch
     */
    public void publish(SnapshotId id, long epoch) throws IOException {
        String staged = id.history().key(STAGED + epoch);
        store.copy(staged, MANIFESTS + id);
        store.delete(staged);
    }

    static String key(SnapshotId id) {
        return MANIFESTS + id;
    }
}
