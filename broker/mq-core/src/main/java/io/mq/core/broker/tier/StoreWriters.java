package io.mq.core.broker.tier;

import io.mq.core.backup.SnapshotId;
import io.mq.core.backup.SnapshotRepository;
import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.Shards;
import io.mq.core.command.store.CommitSnapshotCommand;
import io.mq.core.deletion.Deletion;
import io.mq.core.deletion.DeletionReason;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.topic.TieredSegment;
import io.mq.core.objectstore.History;
import io.mq.core.objectstore.ObjectStore;
import io.mq.core.objectstore.ObjectStoreException;
import io.mq.core.state.store.StoreState;
import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * Detects another writer of this cluster's history, such as a clone of a node, and then holds all deletions that
 * involve the store.
 *
 * <p>The leader leaves an empty marker with the number of its latest store epoch. A writer that finds a higher number
 * than its own begins no further epoch, so it stays behind, also after a restart. It cannot know whether it is the
 * original or the copy, so it leaves a conflict marker, which stops the other writer's deletions too.
 *
 * <p>Thread-safe. Only {@link #conflict} and {@link #replacements} do not block.
 */
public final class StoreWriters {

    static final String INCOMPLETE = "incomplete";

    private static final Logger LOG = System.getLogger(StoreWriters.class.getName());
    private static final String CONFLICT = "conflict";

    private final ObjectStore store;
    private final Shards shards;
    private volatile Optional<String> ownFinding = Optional.empty();
    private volatile boolean isConflictMarked;
    private volatile boolean hasSeenEpochMarker;
    private final AtomicLong replacements = new AtomicLong();

    StoreWriters(ObjectStore store, Shards shards) {
        this.store = store;
        this.shards = shards;
    }

    /** Describes the conflict that the last check has found. */
    public Optional<String> conflict() {
        return ownFinding
                .filter(finding -> shards.catalog().leadership().isLeading())
                .or(() -> isConflictMarked ? Optional.of("a node has reported a conflict") : Optional.empty())
                .map(this::describe);
    }

    private String describe(String finding) {
        return "another writer uses this node's history in %s (%s), so nothing is evicted or deleted there. A data directory was copied or rolled back: stop that node and give it its own history with 'mq recover', then delete %s from the store"
                .formatted(store.url(), finding, prefix());
    }

    /**
     * Throws if the store shows work that this cluster has not done. Call this before beginning an epoch.
     *
     * @param tiered the names from a listing of the tiered objects, if the caller has one
     */
    public void requireNotBehind(Collection<String> tiered) throws IOException {
        // List before catching up. The listings then show no work of a newer leader that this node does not know.
        long epoch = epochs(readMarkers()).max().orElse(0);
        Optional<SnapshotId> snapshot =
                new SnapshotRepository(store).ids(history()).stream().findFirst();
        shards.caughtUp().join();
        Optional<String> finding = findConfirmed(shards.catalog(), () -> findUnknown(epoch, snapshot));
        for (Shard shard : shards.all()) {
            finding = finding.or(() -> findConfirmed(shard, () -> findBeyondEnd(shard, tiered)));
        }
        ownFinding = finding;
        if (finding.isPresent()) {
            isConflictMarked = tryMark(CONFLICT);
            throw BrokerException.of(Reason.SNAPSHOT_FAILED, describe(finding.get()));
        }
    }

    /** Repeats a check between commands, because the state is empty while a replica installs a Raft snapshot. */
    private static Optional<String> findConfirmed(Shard shard, Supplier<Optional<String>> check) {
        return check.get()
                .flatMap(found -> shard.journal()
                        .view(applied ->
                                check.get().filter(again -> shard.journal().isHealthy()))
                        .join());
    }

    private Optional<String> findUnknown(long epoch, Optional<SnapshotId> snapshot) {
        StoreState state = shards.catalog().state().store();
        long lastNumber =
                state.lastSnapshot().map(CommitSnapshotCommand::number).orElse(0L);
        return epoch > state.epoch()
                ? Optional.of("it has reached epoch %d, and this node only %d".formatted(epoch, state.epoch()))
                : snapshot.filter(id -> id.number() > lastNumber).map(id -> "it has taken snapshot " + id);
    }

    private static Optional<String> findBeyondEnd(Shard shard, Collection<String> tiered) {
        return tiered.stream()
                .flatMap(name -> TieredSegment.parse(name, 0).stream())
                .filter(segment -> shard.state()
                        .logs()
                        .find(segment.partition())
                        .filter(log -> segment.endOffset() > log.state().end())
                        .isPresent())
                .findFirst()
                .map(segment -> "it has uploaded " + segment.objectName());
    }

    /** Leaves the marker of an epoch that has begun, in place of the older ones. */
    public void mark(long epoch) throws IOException {
        boolean isMarkerExpected = hasSeenEpochMarker;
        if (tryMark(Long.toString(epoch))) {
            Set<String> markers = readMarkers();
            if (isMarkerExpected && epochs(markers).allMatch(each -> each == epoch)) {
                replacements.incrementAndGet();
            }
            for (long older : epochs(markers).filter(each -> each < epoch).toArray()) {
                store.delete(prefix() + older);
            }
        }
    }

    private boolean tryMark(String name) throws IOException {
        try {
            store.put(prefix() + name, 0, InputStream::nullInputStream);
            return true;
        } catch (ObjectStoreException e) {
            // A full store must still be pruned.
            LOG.log(Level.DEBUG, "Could not write a marker to the store", e);
            return false;
        }
    }

    /** Records durably whether the store has lacked all tiered objects, and has not had all of them since. */
    void setIncomplete(boolean isIncomplete) throws IOException {
        if (isIncomplete) {
            store.put(prefix() + INCOMPLETE, 0, InputStream::nullInputStream);
        } else {
            shards.deletions()
                    .tryRun(
                            Deletion.inStore(DeletionReason.LEFTOVER, "the marker " + prefix() + INCOMPLETE),
                            () -> store.delete(prefix() + INCOMPLETE));
        }
    }

    boolean hasLeaderMarker() throws IOException {
        return epochs(readMarkers()).findAny().isPresent();
    }

    /** Returns the markers' names, and notes whether they show a conflict. */
    Set<String> readMarkers() throws IOException {
        boolean isMarkerExpected = hasSeenEpochMarker;
        Set<String> names = listMarkers();
        if (isMarkerExpected && epochs(names).findAny().isEmpty()) {
            // A listing is not atomic, so it can miss both the leader's new marker and the one that it replaces.
            names = listMarkers();
        }
        isConflictMarked = names.contains(CONFLICT);
        hasSeenEpochMarker = epochs(names).findAny().isPresent();
        if (isMarkerExpected && !hasSeenEpochMarker) {
            replacements.incrementAndGet();
        }
        return names;
    }

    private Set<String> listMarkers() throws IOException {
        History history = history();
        if (history.id() == 0) {
            throw new ObjectStoreException("this node does not know its history id yet; retry when it has caught up");
        }
        String prefix = prefix(history);
        Set<String> names = new HashSet<>();
        store.list(prefix, (key, bytes) -> names.add(key.substring(prefix.length())));
        return names;
    }

    /** Returns how often the epoch marker has vanished, as it does when a mount or bucket is swapped. */
    long replacements() {
        return replacements.get();
    }

    private static LongStream epochs(Set<String> markers) {
        return markers.stream().filter(name -> name.matches("[0-9]{1,18}")).mapToLong(Long::parseLong);
    }

    private String prefix() {
        return prefix(history());
    }

    private static String prefix(History history) {
        return "writers/" + history + "/";
    }

    private History history() {
        return new History(shards.catalog().state().store().historyId());
    }
}
