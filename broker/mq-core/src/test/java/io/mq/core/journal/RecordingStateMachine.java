package io.mq.core.journal;

import io.mq.core.command.Command;
import io.mq.core.command.FeatureLevels;
import io.mq.core.command.StateMachine;
import io.mq.core.command.group.DeleteGroupCommand;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A state machine that records the applied commands. Tests use {@code DeleteGroupCommand} as a generic command, because
 * its only field is a string of any length. If the string begins with "refuse", the command is rejected. If it begins
 * with "break", the state machine throws an unexpected exception.
 */
public final class RecordingStateMachine implements StateMachine {

    private static final int LENGTH_MAX = 200_000;

    /** Guarded by {@code this}. */
    private final List<String> applied = new ArrayList<>();

    /** Guarded by {@code this}. */
    private final List<Long> indexes = new ArrayList<>();

    private volatile boolean isApplying;
    private volatile int featureLevel = FeatureLevels.NEWEST;

    public static DeleteGroupCommand command(String text) {
        return new DeleteGroupCommand(text);
    }

    public static List<DeleteGroupCommand> commands(int count) {
        return IntStream.range(0, count).mapToObj(i -> command("c" + i)).toList();
    }

    /** Abbreviates a long text, so that large commands do not fill the heap. */
    public static String abbreviate(String text) {
        return text.length() <= LENGTH_MAX
                ? text
                : "%s… (%d, %08x)".formatted(text.substring(0, 10), text.length(), text.hashCode());
    }

    public void setFeatureLevel(int level) {
        featureLevel = level;
    }

    @Override
    public int featureLevel() {
        return featureLevel;
    }

    @Override
    @SuppressWarnings("unchecked") // All commands in these tests return a Boolean.
    public <R> R apply(long index, Command<R> command) {
        isApplying = true;
        String text = ((DeleteGroupCommand) command).group();
        if (text.startsWith("break")) {
            throw new IllegalStateException("broken by " + text);
        }
        synchronized (this) {
            applied.add(abbreviate(text));
            indexes.add(index);
        }
        isApplying = false;
        if (text.startsWith("refuse")) {
            throw BrokerException.of(Reason.GROUP_NOT_FOUND, "refused " + text);
        }
        return (R) Boolean.valueOf(text.endsWith("!"));
    }

    @Override
    public boolean reveal() {
        return true;
    }

    /**
     * Returns the {@linkplain #abbreviate abbreviated} texts of the applied commands in order, including rejected ones.
     */
    public synchronized List<String> applied() {
        return List.copyOf(applied);
    }

    /** Returns the index of each applied command. */
    public synchronized List<Long> indexes() {
        return List.copyOf(indexes);
    }

    /** Returns the index of the last applied command, or 0 if there is none. */
    public synchronized long lastIndex() {
        return indexes.isEmpty() ? 0 : indexes.getLast();
    }

    public boolean isApplying() {
        return isApplying;
    }
}
