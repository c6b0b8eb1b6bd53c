package io.mq.core.state.group;

import io.mq.core.command.group.DeleteFencedGroupCommand;
import io.mq.core.command.group.DeleteGroupCommand;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.part.CommandHandlers;
import io.mq.core.state.part.StatePart;
import io.mq.core.state.table.ColumnType;
import io.mq.core.state.table.Rows;
import io.mq.core.state.table.StateTable;
import io.mq.core.state.table.StoredRow;
import java.util.List;

/**
 * Counts the {@link DeleteFencedGroupCommand}s that a shard has carried out. Groups share a fixed number of counters,
 * so that a deleted group leaves no row. Modified only by the state machine thread; any thread may read.
 */
public final class GroupFences implements StatePart {

    /** Part of the stored format. Concurrent deletions that share a counter must retry. */
    private static final int COUNTERS = 64;

    public static final StateTable<Integer, Long> TABLE = StateTable.<Integer, Long>named("group_fence")
            .key("counter", ColumnType.INT, counter -> counter)
            .value("fence", ColumnType.LONG, fence -> fence)
            .readAs(StoredRow::nextInt, StoredRow::nextLong);

    private final GroupOffsets offsets;
    private final Rows<Integer, Long> fences = new Rows<>(TABLE);

    public GroupFences(GroupOffsets offsets) {
        this.offsets = offsets;
    }

    public long of(String group) {
        return fences.getOrDefault(counterOf(group), 0L);
    }

    private static int counterOf(String group) {
        return Math.floorMod(group.hashCode(), COUNTERS);
    }

    @Override
    public List<Rows<?, ?>> tables() {
        return List.of(fences);
    }

    @Override
    public void addHandlers(CommandHandlers handlers) {
        handlers.on(DeleteFencedGroupCommand.class, this::delete);
    }

    private boolean delete(DeleteFencedGroupCommand command) {
        if (of(command.group()) != command.fence()) {
            return false;
        }
        // Delete first, so that a reader who sees the new fence does not see the old group.
        offsets.delete(new DeleteGroupCommand(command.group()));
        fences.put(counterOf(command.group()), command.fence() + 1);
        return true;
    }

    @Override
    public void clear() {
        // The fences stay in force until load() replaces them.
    }

    @Override
    public void removeTopic(Topic topic) {
        // No fence belongs to a topic.
    }
}
