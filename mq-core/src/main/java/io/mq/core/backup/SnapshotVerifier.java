package io.mq.core.backup;

import io.mq.core.objectstore.CorruptObjectException;
import io.mq.core.objectstore.History;
import io.mq.core.objectstore.NoSuchObjectException;
import io.mq.core.objectstore.ObjectStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Checks that a store has all objects of a snapshot. Needs no encryption keys. */
public final class SnapshotVerifier {

    private SnapshotVerifier() {}

    /**
     * Returns a description of each missing or damaged object.
     *
     * @param isDeep whether to download each object and verify its checksum, instead of checking only its size
     */
    public static List<String> verify(ObjectStore store, Manifest manifest, boolean isDeep, Progress progress) throws IOException {
        History history = manifest.id().history();
        if (!isDeep) {
            return verifySizes(store, manifest, history.list(store, ""));
        }
        progress.expect(manifest.summary().bytes());
        Queue<String> problems = new ConcurrentLinkedQueue<>();
        Transfers.forEach(manifest.objects().toList(), object -> {
            try {
                object.download(store, history, (bytes, position) -> progress.advance(bytes.remaining()));
            } catch (NoSuchObjectException | CorruptObjectException e) {
                problems.add(e.getMessage());
            }
        });
        return problems.stream().sorted().toList();
    }

    static List<String> verifySizes(ObjectStore store, Manifest manifest, Map<String, Long> sizes) {
        List<String> problems = new ArrayList<>();
        manifest.objects().forEach(object -> {
            String key = manifest.id().history().key(object.name());
            Long size = sizes.get(object.name());
            if (size == null) {
                problems.add(new NoSuchObjectException(store, key).getMessage());
            } else if (size != object.bytes()) {
                problems.add(new CorruptObjectException(store, key, "it has %d bytes instead of %d".formatted(size, object.bytes())).getMessage());
            }
        });
        return problems;
    }
}
