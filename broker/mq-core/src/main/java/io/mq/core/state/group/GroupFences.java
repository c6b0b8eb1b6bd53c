package io.mq.core.state.group;

import io.mq.core.command.group.DeleteFencedGroupCommand;
import io.mq.core.command.group.DeleteGroupCommand;
import io.mq.core.state.part.CommandHandlers;
import io.mq.core.state.part.FeatureLevel;
import io.mq.core.state.part.NumbersPart;
import io.mq.core.state.table.StateImage;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Counts the {@link DeleteFencedGroupCommand}s that a shard has carried out. Groups share a fixed number of counters,
 * so that a deleted group leaves no row. Modified only by the state machine thread; any thread may read.
 */
public final class GroupFences implements NumbersPart {

    /** Part of the stored format. Concurrent deletions that share a counter must retry. */
    private static final int COUNTERS = 64;

    private static final String PREFIX = "group_fence/";

    private final FeatureLevel table;
    private final GroupOffsets offsets;
    private final AtomicLongArray fences = new AtomicLongArray(COUNTERS);

    public GroupFences(FeatureLevel table, GroupOffsets offsets) {
        this.table = table;
        this.offsets = offsets;
    }

    public long of(String group) {
        return fences.get(counterOf(group));
    }

    private static int counterOf(String group) {
        return Math.floorMod(group.hashCode(), COUNTERS);
    }

    @Override
    public void addHandlers(CommandHandlers handlers) {
        handlers.on(DeleteFencedGroupCommand.class, this::delete);
    }

    private boolean delete(DeleteFencedGroupCommand command) {
        int counter = counterOf(command.group());
        if (fences.get(counter) != command.fence()) {
            return false;
        }
        // Delete first, so that a reader who sees the new fence does not see the old group.
        offsets.delete(new DeleteGroupCommand(command.group()));
        table.putNumber(PREFIX + counter, fences.incrementAndGet(counter));
        return true;
    }

    @Override
    public void load(StateImage image) {
        for (int counter = 0; counter < COUNTERS; counter++) {
            fences.set(counter, image.rows(FeatureLevel.NUMBERS).getOrDefault(PREFIX + counter, 0L));
        }
    }
}
