package io.mq.core.state;

import io.mq.core.command.Levels;
import io.mq.core.command.RaiseLevelCommand;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.message.Topic;
import java.util.Map;

/** Which commands and tables the shard may use: those that all nodes know. Changed by the state's thread, read by any. */
public final class FeatureLevel implements StatePart {

    /** Numbers that a shard has one of. A shard of the first level has none. */
    public static final StateTable<String, Long> NUMBERS = new NumberRows();

    /** The name of the feature level among {@link #NUMBERS}. */
    public static final String LEVEL = "feature_level";

    private final TableChanges<String, Long> changes = new TableChanges<>();
    private volatile int level = Levels.FIRST;

    public int level() {
        return level;
    }

    @Override
    public void addRules(Rules rules) {
        rules.on(RaiseLevelCommand.class, this::raise);
    }

    private Integer raise(RaiseLevelCommand command) {
        requireKnown(command.level());
        if (command.level() > level) {
            level = command.level();
            keep(LEVEL, level);
        }
        return level;
    }

    private static void requireKnown(int level) {
        if (level > Levels.NEWEST) {
            throw new StartupException(
                    StartupFailure.NEWER_DATA_FORMAT,
                    "the data has feature level %d, and this version of mq knows levels up to %d; start the newer one"
                            .formatted(level, Levels.NEWEST));
        }
    }

    /** Has the next checkpoint keep another of the shard's numbers. */
    void keep(String name, long number) {
        changes.put(name, number);
    }

    /** Begins with the newest level, where nothing is stored and no other node has to know it. */
    void beginWithNewest() {
        var unused = raise(new RaiseLevelCommand(Levels.NEWEST));
    }

    @Override
    public void load(StateImage image) {
        Map<String, Long> numbers = image.rows(NUMBERS);
        level = numbers.getOrDefault(LEVEL, (long) Levels.FIRST).intValue();
        requireKnown(level);
    }

    @Override
    public void takeChanges(StateDelta.Builder delta) {
        delta.add(NUMBERS, changes.take());
    }

    @Override
    public void clear() {
        level = Levels.FIRST;
    }

    @Override
    public void removeTopic(Topic topic) {
        // Topics have no part in it.
    }
}
