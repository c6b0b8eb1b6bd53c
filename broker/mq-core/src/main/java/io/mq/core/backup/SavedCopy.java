package io.mq.core.backup;

import io.mq.core.file.BulkInput;
import io.mq.core.objectstore.History;
import io.mq.core.objectstore.ObjectStore;
import io.mq.core.objectstore.StoredObject;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A snapshot's copy of a tiered segment. Its content has not been verified.
 *
 * @param keys the objects whose concatenation is the segment, or its start
 * @param own the history of the damaged object, which supplies the rest
 */
public record SavedCopy(StoredObject tiered, ObjectStore store, List<String> keys, History own)
        implements ObjectStore.Content {

    /** Finds the copies from before the segments were tiered, and those in the history that a restore has copied. */
    public static List<SavedCopy> find(ObjectStore store, History own, List<StoredObject> tiered) throws IOException {
        Map<String, StoredObject> byPlace = new HashMap<>();
        tiered.forEach(object -> Extent.of(object).ifPresent(extent -> byPlace.put(extent.place(), object)));
        Set<SavedCopy> copies = new LinkedHashSet<>();
        SnapshotRepository repository = new SnapshotRepository(store);
        for (SnapshotId id : repository.ids()) {
            repository.find(id).stream()
                    .flatMap(manifest -> Stream.concat(
                            manifest.segments().map(Manifest.Segment::parts),
                            id.history().equals(own)
                                    ? Stream.empty()
                                    : manifest.tiered().map(List::of)))
                    .forEach(parts -> Extent.of(parts.get(0))
                            .map(first -> byPlace.get(first.place()))
                            .filter(object -> object.bytes()
                                    >= parts.stream()
                                            .mapToLong(StoredObject::bytes)
                                            .sum())
                            .ifPresent(object ->
                                    copies.add(new SavedCopy(object, store, keys(id.history(), parts), own))));
        }
        return List.copyOf(copies);
    }

    private static List<String> keys(History history, List<StoredObject> parts) {
        return parts.stream().map(part -> history.key(part.name())).toList();
    }

    @Override
    public InputStream open() {
        Iterator<String> remaining = keys.iterator();
        return new BulkInput() {
            private InputStream part = InputStream.nullInputStream();
            private long position;
            private boolean isAtRest;

            @Override
            public int read(byte[] target, int from, int length) throws IOException {
                int count;
                while ((count = part.read(target, from, length)) < 0 && position < tiered.bytes() && !isAtRest) {
                    part.close();
                    isAtRest = !remaining.hasNext();
                    part = store.get(isAtRest ? own.key(tiered.name()) : remaining.next());
                    part.skipNBytes(isAtRest ? position : 0);
                }
                position += Math.max(0, count);
                return count;
            }

            @Override
            public void close() throws IOException {
                part.close();
            }
        };
    }
}
