package io.mq.core.state.store;

import io.mq.core.command.LogPosition;
import io.mq.core.command.store.BeginStoreEpochCommand;
import io.mq.core.command.store.CommitSnapshotCommand;
import io.mq.core.command.store.CutCommand;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.part.CommandHandlers;
import io.mq.core.state.part.FeatureLevel;
import io.mq.core.state.part.StateMachineOnly;
import io.mq.core.state.part.StatePart;
import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.StateImage;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * The replicated state that coordinates the use of the object store. Every shard records its last cut; the other values
 * are used only in the catalog shard. Modified only by the state machine thread; any thread may read.
 */
public final class StoreState implements StatePart {

    private static final String PREFIX = "store_";
    private static final String HISTORY = PREFIX + "history";
    private static final String EPOCH = PREFIX + "epoch";
    private static final String CUT = PREFIX + "cut";
    private static final String SNAPSHOT_EPOCH = PREFIX + "snapshot_epoch";
    private static final String SNAPSHOT_NUMBER = PREFIX + "snapshot_number";
    private static final String SNAPSHOT_TIME = PREFIX + "snapshot_time";
    private static final String RESTORED_HISTORY = PREFIX + "restored_history";
    private static final String RESTORED_NUMBER = PREFIX + "restored_number";

    /** The snapshot of another history from which this history was restored. */
    public record Origin(long historyId, long number) {}

    private final FeatureLevel table;
    private volatile Map<String, Long> numbers = Map.of();

    /** The cut in the entry that is being applied, or null. */
    private CutCommand newCut;

    private volatile BiConsumer<CutCommand, LogPosition> cutListener = (cut, position) -> {};

    public StoreState(FeatureLevel table) {
        this.table = table;
    }

    /** Returns the history id in an image of the catalog shard, or 0 if there is none. */
    public static long historyId(StateImage image) {
        return image.rows(FeatureLevel.NUMBERS).getOrDefault(HISTORY, 0L);
    }

    /** Returns an image that starts a new history, without snapshots. Apply this to the image of every shard. */
    public static StateImage withNewHistory(StateImage image, long historyId, Optional<Origin> origin) {
        Map<String, Long> rows = new HashMap<>(image.rows(FeatureLevel.NUMBERS));
        rows.keySet().removeIf(name -> name.startsWith(PREFIX));
        rows.put(HISTORY, historyId);
        origin.ifPresent(snapshot ->
                rows.putAll(Map.of(RESTORED_HISTORY, snapshot.historyId, RESTORED_NUMBER, snapshot.number)));
        return image.with(FeatureLevel.NUMBERS, rows);
    }

    /** Returns the id under which objects are stored, or 0 if none has been chosen yet. */
    public long historyId() {
        return number(HISTORY);
    }

    public Optional<Origin> origin() {
        return Optional.of(new Origin(number(RESTORED_HISTORY), number(RESTORED_NUMBER)))
                .filter(origin -> origin.number > 0);
    }

    public long epoch() {
        return number(EPOCH);
    }

    /** Returns the epoch of the last {@link CutCommand} that took effect, or 0. */
    public long lastCut() {
        return number(CUT);
    }

    public Optional<CommitSnapshotCommand> lastSnapshot() {
        Map<String, Long> current = numbers;
        return Optional.ofNullable(current.get(SNAPSHOT_NUMBER))
                .map(number ->
                        new CommitSnapshotCommand(current.get(SNAPSHOT_EPOCH), number, current.get(SNAPSHOT_TIME)));
    }

    private long number(String name) {
        return numbers.getOrDefault(name, 0L);
    }

    private void put(Map<String, Long> changed) {
        changed.forEach(table::putNumber);
        Map<String, Long> next = new HashMap<>(numbers);
        next.putAll(changed);
        numbers = next;
    }

    @Override
    public void addHandlers(CommandHandlers handlers) {
        handlers.on(BeginStoreEpochCommand.class, this::begin)
                .on(CommitSnapshotCommand.class, this::commit)
                .on(CutCommand.class, this::cut);
    }

    private Long begin(BeginStoreEpochCommand command) {
        put(Map.of(HISTORY, historyId() == 0 ? command.historyId() : historyId(), EPOCH, epoch() + 1));
        return epoch();
    }

    private Boolean commit(CommitSnapshotCommand command) {
        if (command.epoch() != epoch()) {
            return false;
        }
        put(Map.of(
                SNAPSHOT_EPOCH,
                command.epoch(),
                SNAPSHOT_NUMBER,
                command.number(),
                SNAPSHOT_TIME,
                command.timeMillis()));
        return true;
    }

    private Boolean cut(CutCommand command) {
        if (command.epoch() <= lastCut()) {
            return false;
        }
        put(Map.of(CUT, command.epoch()));
        newCut = command;
        return true;
    }

    /** Sets the listener that runs after each Raft log entry with a cut. No entry is applied until it returns. */
    public void onCut(BiConsumer<CutCommand, LogPosition> listener) {
        cutListener = listener;
    }

    @StateMachineOnly
    public void betweenEntries(LogPosition applied) {
        if (newCut != null) {
            cutListener.accept(newCut, applied);
            newCut = null;
        }
    }

    @Override
    public void load(StateImage image) {
        numbers = image.rows(FeatureLevel.NUMBERS);
    }

    @Override
    public void takeChanges(StateDelta.Builder delta) {
        // FeatureLevel owns the table, and reports its changes.
    }

    @Override
    public void clear() {
        numbers = Map.of();
    }

    @Override
    public void removeTopic(Topic topic) {
        // This part holds no per-topic state.
    }
}
