package io.mq.core.state.part;

import static io.mq.core.state.table.ColumnType.LONG;
import static io.mq.core.state.table.ColumnType.TEXT;

import io.mq.core.command.FeatureLevels;
import io.mq.core.command.RaiseLevelCommand;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import io.mq.core.state.table.StoredRow;
import io.mq.core.state.table.TableChanges;
import java.util.ArrayList;
import java.util.List;

/**
 * A shard's feature level, which restricts the shard to the commands and tables that all its nodes support. Modified
 * only by the state machine thread; any thread may read.
 */
public final class FeatureLevel implements StatePart {

    /** Has one row, {@link #LEVEL}, which every release looks for in this table. Empty at the first feature level. */
    public static final StateTable<String, Long> NUMBERS = StateTable.<String, Long>named("shard_number")
            .key("name", TEXT, name -> name)
            .value("number_value", LONG, number -> number)
            .readAs(StoredRow::nextText, StoredRow::nextLong);

    /** The key of the feature level in {@link #NUMBERS}. */
    public static final String LEVEL = "feature_level";

    private record Migration(int level, Runnable change) {}

    private final List<Migration> migrations = new ArrayList<>();
    private final TableChanges<String, Long> changes = new TableChanges<>();
    private volatile int level = FeatureLevels.FIRST;

    /** Registers a change of stored state that runs once, when the shard reaches {@code newLevel}. */
    public void migrateAt(int newLevel, Runnable migration) {
        migrations.add(new Migration(newLevel, migration));
    }

    public static int of(StateImage image) {
        return image.rows(NUMBERS)
                .getOrDefault(LEVEL, (long) FeatureLevels.FIRST)
                .intValue();
    }

    public int level() {
        return level;
    }

    @Override
    public void addHandlers(CommandHandlers handlers) {
        handlers.on(RaiseLevelCommand.class, this::raise);
    }

    private Integer raise(RaiseLevelCommand command) {
        requireKnown(command.level());
        if (command.level() > level) {
            migrations.stream()
                    .filter(migration -> level < migration.level && migration.level <= command.level())
                    .forEach(migration -> migration.change.run());
            level = command.level();
            changes.put(LEVEL, (long) level);
        }
        return level;
    }

    private static void requireKnown(int level) {
        if (level > FeatureLevels.NEWEST) {
            throw new StartupException(
                    StartupFailure.NEWER_DATA_FORMAT,
                    "the data has feature level %d, but this version of mq supports levels up to %d; start a newer version"
                            .formatted(level, FeatureLevels.NEWEST));
        }
    }

    /** Sets the newest level. Use this only for an empty shard that is not shared with other nodes. */
    @StateMachineOnly
    public void beginWithNewest() {
        var _ = raise(new RaiseLevelCommand(FeatureLevels.NEWEST));
    }

    @Override
    public void load(StateImage image) {
        level = of(image);
        requireKnown(level);
    }

    @Override
    public void takeChanges(StateDelta.Builder delta) {
        delta.add(NUMBERS, changes.take());
    }

    @Override
    public void clear() {
        level = FeatureLevels.FIRST;
    }

    @Override
    public void removeTopic(Topic topic) {
        // The feature level holds no per-topic state.
    }
}
