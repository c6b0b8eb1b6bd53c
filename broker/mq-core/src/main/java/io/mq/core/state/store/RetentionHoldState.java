package io.mq.core.state.store;

import io.mq.core.command.store.ResumeRetentionCommand;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.part.CommandHandlers;
import io.mq.core.state.part.StatePart;
import io.mq.core.state.table.ColumnType;
import io.mq.core.state.table.Rows;
import io.mq.core.state.table.SingleRow;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import io.mq.core.state.table.StoredRow;
import io.mq.core.state.topic.Catalog;
import java.util.List;

/**
 * Records which topics are exempt from retention after a restore or recovery. Each shard has its own record, because a
 * shard's leader may have an outdated replica of the catalog. Modified only by the state machine thread; any thread may
 * read.
 */
public final class RetentionHoldState implements StatePart {

    /** @param lastTopicId topics up to this id are on hold; 0 if there is no hold */
    public record Hold(int lastTopicId, boolean mayLackGroups) {}

    public static final StateTable<SingleRow.Key, Hold> TABLE = StateTable.<Hold>singleRow("retention_hold")
            .value("last_topic_id", ColumnType.INT, Hold::lastTopicId)
            .value("may_lack_groups", ColumnType.BOOLEAN, Hold::mayLackGroups)
            .readAs(StoredRow::onlyKey, row -> new Hold(row.nextInt(), row.nextBoolean()));

    private static final Hold NONE = new Hold(0, false);

    private final SingleRow<Hold> hold = new SingleRow<>(TABLE, NONE);

    /** Returns an image in which all existing topics are on hold. Topics that are created later are not. */
    public static StateImage withHold(StateImage image) {
        int lastTopicId = image.rows(Catalog.TOPICS).keySet().stream().reduce(0, Math::max);
        return image.withRow(TABLE, new Hold(lastTopicId, image.row(TABLE).orElse(NONE).mayLackGroups));
    }

    /** Returns an image which records that a recovery may have lost groups. */
    public static StateImage withGroupsLost(StateImage image) {
        return image.withRow(TABLE, new Hold(image.row(TABLE).orElse(NONE).lastTopicId, true));
    }

    /** Returns whether a message that all known groups have settled may still be needed by a lost group. */
    public boolean mayLackGroups() {
        return hold.get().mayLackGroups;
    }

    public boolean isActive() {
        return hold.get().lastTopicId > 0;
    }

    public boolean covers(Topic topic) {
        return topic.id() <= hold.get().lastTopicId;
    }

    @Override
    public List<Rows<?, ?>> tables() {
        return List.of(hold);
    }

    @Override
    public void addHandlers(CommandHandlers handlers) {
        handlers.on(ResumeRetentionCommand.class, command -> end());
    }

    private Boolean end() {
        if (!isActive()) {
            return false;
        }
        hold.set(NONE);
        return true;
    }

    @Override
    public void clear() {
        // The hold stays in force until load() replaces it.
    }

    @Override
    public void removeTopic(Topic topic) {
        // Topic ids are not reused, so the hold cannot pass to a new topic.
    }
}
