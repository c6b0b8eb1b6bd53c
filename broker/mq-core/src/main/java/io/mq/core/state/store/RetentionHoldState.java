package io.mq.core.state.store;

import io.mq.core.command.store.ResumeRetentionCommand;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.part.CommandHandlers;
import io.mq.core.state.part.FeatureLevel;
import io.mq.core.state.part.NumbersPart;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.topic.Catalog;
import java.util.HashMap;
import java.util.Map;

/**
 * Records which topics are exempt from retention after a restore or recovery. Each shard has its own record, because a
 * shard's leader may have an outdated replica of the catalog. Modified only by the state machine thread; any thread may
 * read.
 */
public final class RetentionHoldState implements NumbersPart {

    private static final String NUMBER = "retention_hold";
    private static final String GROUPS_LOST = "retention_hold_groups_lost";

    private final FeatureLevel table;

    /** Topics up to this id are on hold. Zero if there is no hold. */
    private volatile long lastTopicId;

    private volatile boolean mayLackGroups;

    public RetentionHoldState(FeatureLevel table) {
        this.table = table;
    }

    /** Returns an image in which all existing topics are on hold. Topics that are created later are not. */
    public static StateImage withHold(StateImage image) {
        Map<String, Long> rows = new HashMap<>(image.rows(FeatureLevel.NUMBERS));
        rows.put(NUMBER, (long) image.rows(Catalog.TOPICS).keySet().stream().reduce(0, Math::max));
        return image.with(FeatureLevel.NUMBERS, rows);
    }

    /** Records among the rows of {@link FeatureLevel#NUMBERS} that a recovery may have lost groups. */
    public static void markGroupsLost(Map<String, Long> numbers) {
        numbers.put(GROUPS_LOST, 1L);
    }

    /** Returns whether a message that all known groups have settled may still be needed by a lost group. */
    public boolean mayLackGroups() {
        return mayLackGroups;
    }

    public boolean isActive() {
        return lastTopicId > 0;
    }

    public boolean covers(Topic topic) {
        return topic.id() <= lastTopicId;
    }

    @Override
    public void addHandlers(CommandHandlers handlers) {
        handlers.on(ResumeRetentionCommand.class, command -> end());
    }

    private Boolean end() {
        if (!isActive()) {
            return false;
        }
        lastTopicId = 0;
        table.putNumber(NUMBER, 0);
        if (mayLackGroups) {
            mayLackGroups = false;
            table.putNumber(GROUPS_LOST, 0);
        }
        return true;
    }

    @Override
    public void load(StateImage image) {
        lastTopicId = image.rows(FeatureLevel.NUMBERS).getOrDefault(NUMBER, 0L);
        mayLackGroups = image.rows(FeatureLevel.NUMBERS).getOrDefault(GROUPS_LOST, 0L) != 0;
    }
}
