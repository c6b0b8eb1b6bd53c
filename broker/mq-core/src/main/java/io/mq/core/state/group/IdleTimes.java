package io.mq.core.state.group;

import io.mq.core.command.group.TrackIdleGroupsCommand;
import io.mq.core.command.store.ResumeRetentionCommand;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.part.CommandHandlers;
import io.mq.core.state.part.StatePart;
import io.mq.core.state.table.ColumnType;
import io.mq.core.state.table.Rows;
import io.mq.core.state.table.SingleRow;
import io.mq.core.state.table.StateTable;
import io.mq.core.state.table.StoredRow;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * How long the groups that a shard coordinates have been idle. The measure is the shard's <em>service time</em>, which
 * its leaders count on their monotonic clocks. Neither an outage nor a step of the wall clock adds to it.
 *
 * <p>Modified only by the state machine thread; any thread may read.
 */
public final class IdleTimes implements StatePart {

    /** The service time at which each idle group became idle. An active group has no row. */
    public static final StateTable<String, Long> TABLE = StateTable.<String, Long>named("idle_group")
            .key("group_name", ColumnType.TEXT, name -> name)
            .value("since_ms", ColumnType.LONG, since -> since)
            .readAs(StoredRow::nextText, StoredRow::nextLong);

    public static final StateTable<SingleRow.Key, Long> SERVICE_TIME = StateTable.singleNumber("service_time_ms");

    private final Rows<String, Long> sinceMillis = new Rows<>(TABLE);
    private final SingleRow<Long> serviceMillis = new SingleRow<>(SERVICE_TIME, 0L);

    public long serviceMillis() {
        return serviceMillis.get();
    }

    public Optional<Long> findSinceMillis(String group) {
        return sinceMillis.find(group);
    }

    /** Returns a live, read-only view of the idle groups. It may include groups that were deleted recently. */
    public Set<String> groups() {
        return sinceMillis.asMap().keySet();
    }

    @Override
    public List<Rows<?, ?>> tables() {
        return List.of(sinceMillis, serviceMillis);
    }

    @Override
    public void addHandlers(CommandHandlers handlers) {
        handlers.on(TrackIdleGroupsCommand.class, this::track)
                // A restore or recovery may have lost the latest activity of any group.
                .before(ResumeRetentionCommand.class, resume -> groups().forEach(sinceMillis::remove));
    }

    private boolean track(TrackIdleGroupsCommand command) {
        command.active().forEach(sinceMillis::remove);
        if (command.fromMillis() != serviceMillis()) {
            return false;
        }
        if (command.toMillis() > serviceMillis()) {
            serviceMillis.set(command.toMillis());
        }
        command.idle().forEach(group -> sinceMillis.put(group, serviceMillis()));
        return true;
    }

    @Override
    public void removeTopic(Topic topic) {
        // The coordinator removes the rows of groups that have no offsets left in any shard.
    }
}
