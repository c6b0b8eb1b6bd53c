package io.mq.core.state.store;

import static io.mq.core.state.table.ColumnType.LONG;

import io.mq.core.command.LogPosition;
import io.mq.core.command.store.BeginStoreEpochCommand;
import io.mq.core.command.store.CommitSnapshotCommand;
import io.mq.core.command.store.CutCommand;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.part.CommandHandlers;
import io.mq.core.state.part.StateMachineOnly;
import io.mq.core.state.part.StatePart;
import io.mq.core.state.table.Rows;
import io.mq.core.state.table.SingleRow;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import io.mq.core.state.table.StoredRow;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * The replicated state that coordinates the use of the object store. Every shard records its last cut; the other values
 * are used only in the catalog shard. Modified only by the state machine thread; any thread may read.
 */
public final class StoreState implements StatePart {

    /** The snapshot of another history from which this history was restored. */
    public record Origin(long historyId, long number) {}

    /** Snapshots are numbered from 1, so a snapshot or origin with the number 0 is absent. */
    public record Row(long historyId, long epoch, long lastCut, CommitSnapshotCommand snapshot, Origin origin) {}

    public static final StateTable<SingleRow.Key, Row> TABLE = StateTable.<Row>singleRow("object_store")
            .value("history_id", LONG, Row::historyId)
            .value("epoch", LONG, Row::epoch)
            .value("last_cut", LONG, Row::lastCut)
            .value("snapshot_epoch", LONG, row -> row.snapshot.epoch())
            .value("snapshot_number", LONG, row -> row.snapshot.number())
            .value("snapshot_time_ms", LONG, row -> row.snapshot.timeMillis())
            .value("origin_history_id", LONG, row -> row.origin.historyId)
            .value("origin_number", LONG, row -> row.origin.number)
            .readAs(
                    StoredRow::onlyKey,
                    row -> new Row(
                            row.nextLong(),
                            row.nextLong(),
                            row.nextLong(),
                            new CommitSnapshotCommand(row.nextLong(), row.nextLong(), row.nextLong()),
                            new Origin(row.nextLong(), row.nextLong())));

    private static final Row NONE = new Row(0, 0, 0, new CommitSnapshotCommand(0, 0, 0), new Origin(0, 0));

    private final SingleRow<Row> row = new SingleRow<>(TABLE, NONE);

    /** The cut in the entry that is being applied, or null. */
    private CutCommand newCut;

    private volatile BiConsumer<CutCommand, LogPosition> cutListener = (cut, position) -> {};

    /** Returns the history id in an image of the catalog shard, or 0 if there is none. */
    public static long historyId(StateImage image) {
        return image.row(TABLE).orElse(NONE).historyId;
    }

    /** Returns an image that starts a new history, without snapshots. Apply this to the image of every shard. */
    public static StateImage withNewHistory(StateImage image, long historyId, Optional<Origin> origin) {
        return image.withRow(TABLE, new Row(historyId, 0, 0, NONE.snapshot, origin.orElse(NONE.origin)));
    }

    /** Returns the id under which objects are stored, or 0 if none has been chosen yet. */
    public long historyId() {
        return row.get().historyId;
    }

    public Optional<Origin> origin() {
        return Optional.of(row.get().origin).filter(origin -> origin.number > 0);
    }

    public long epoch() {
        return row.get().epoch;
    }

    /** Returns the epoch of the last {@link CutCommand} that took effect, or 0. */
    public long lastCut() {
        return row.get().lastCut;
    }

    public Optional<CommitSnapshotCommand> lastSnapshot() {
        return Optional.of(row.get().snapshot).filter(snapshot -> snapshot.number() > 0);
    }

    @Override
    public List<Rows<?, ?>> tables() {
        return List.of(row);
    }

    @Override
    public void addHandlers(CommandHandlers handlers) {
        handlers.on(BeginStoreEpochCommand.class, this::begin)
                .on(CommitSnapshotCommand.class, this::commit)
                .on(CutCommand.class, this::cut);
    }

    private Long begin(BeginStoreEpochCommand command) {
        long historyId = historyId() == 0 ? command.historyId() : historyId();
        row.set(new Row(historyId, epoch() + 1, lastCut(), row.get().snapshot, row.get().origin));
        return epoch();
    }

    private Boolean commit(CommitSnapshotCommand command) {
        if (command.epoch() != epoch()) {
            return false;
        }
        row.set(new Row(historyId(), epoch(), lastCut(), command, row.get().origin));
        return true;
    }

    private Boolean cut(CutCommand command) {
        if (command.epoch() <= lastCut()) {
            return false;
        }
        row.set(new Row(historyId(), epoch(), command.epoch(), row.get().snapshot, row.get().origin));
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
    public void removeTopic(Topic topic) {
        // This part holds no per-topic state.
    }
}
