package io.mq.core.backup;

import io.mq.core.objectstore.CorruptObjectException;
import io.mq.core.objectstore.History;
import io.mq.core.objectstore.NoSuchObjectException;
import io.mq.core.objectstore.ObjectStore;
import io.mq.core.objectstore.StoredObject;
import java.io.IOException;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;

/** Checks that a store has all objects of a snapshot. Needs no encryption keys. */
public final class SnapshotVerifier {

    private SnapshotVerifier() {}

    /**
     * Returns a description of each missing or damaged object.
     *
     * @param isDeep whether to download each object and verify its checksum, instead of checking only its size
     */
    public static Map<StoredObject, String> verify(
            ObjectStore store, Manifest manifest, boolean isDeep, Progress progress) throws IOException {
        History history = manifest.id().history();
        if (!isDeep) {
            return verifySizes(store, manifest, history.list(store, ""));
        }
        progress.expect(manifest.summary().bytes());
        Map<StoredObject, String> problems = newProblems();
        Transfers.forEach(
                manifest.objects().toList(),
                object -> findDamage(store, history, object, progress).ifPresent(text -> problems.put(object, text)));
        return problems;
    }

    /** Downloads an object, and describes its damage. */
    public static Optional<String> findDamage(
            ObjectStore store, History history, StoredObject object, Progress progress) throws IOException {
        try {
            object.download(store, history, (bytes, position) -> progress.advance(bytes.remaining()));
            return Optional.empty();
        } catch (NoSuchObjectException | CorruptObjectException e) {
            return Optional.of(e.getMessage());
        }
    }

    private static Map<StoredObject, String> newProblems() {
        return new ConcurrentSkipListMap<>(Comparator.comparing(StoredObject::name));
    }

    private static Map<StoredObject, String> verifySizes(
            ObjectStore store, Manifest manifest, Map<String, Long> sizes) {
        Map<StoredObject, String> problems = newProblems();
        manifest.objects().forEach(object -> {
            String key = manifest.id().history().key(object.name());
            Long size = sizes.get(object.name());
            if (size == null) {
                problems.put(object, new NoSuchObjectException(store, key).getMessage());
            } else if (size != object.bytes()) {
                problems.put(
                        object,
                        new CorruptObjectException(
                                        store, key, "it has %d bytes instead of %d".formatted(size, object.bytes()))
                                .getMessage());
            }
        });
        return problems;
    }
}
