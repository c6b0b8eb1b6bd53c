package io.mq.core.state.group;

import io.mq.core.command.group.TrackIdleGroupsCommand;
import io.mq.core.command.store.ResumeRetentionCommand;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.part.CommandHandlers;
import io.mq.core.state.part.FeatureLevel;
import io.mq.core.state.part.StatePart;
import io.mq.core.state.table.ColumnType;
import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import io.mq.core.state.table.StoredRow;
import io.mq.core.state.table.TableChanges;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * How long the groups that a shard coordinates have been idle. The measure is the shard's <em>service time</em>, which
 * its leaders count on their monotonic clocks. Neither an outage nor a step of the wall clock adds to it.
 *
 * <p>Modified only by the state machine thread; any thread may read.
 */
public final class IdleTimes implements StatePart {

    /** The service time at which each idle group became idle. An active group has no row. */
    public static final StateTable<String, Long> TABLE = StateTable.<String, Long>named("idle_group", 15, 19)
            .key("group_name", ColumnType.TEXT, name -> name)
            .value("since_ms", ColumnType.LONG, since -> since)
            .readAs(StoredRow::nextText, StoredRow::nextLong);

    private static final String SERVICE_TIME = "service_time_ms";

    private final FeatureLevel numbers;
    private final Map<String, Long> sinceMillis = new ConcurrentHashMap<>();
    private final TableChanges<String, Long> changes = new TableChanges<>();
    private volatile long serviceMillis;

    public IdleTimes(FeatureLevel numbers) {
        this.numbers = numbers;
    }

    public long serviceMillis() {
        return serviceMillis;
    }

    public Optional<Long> findSinceMillis(String group) {
        return Optional.ofNullable(sinceMillis.get(group));
    }

    /** Returns a live, read-only view of the idle groups. It may include groups that were deleted recently. */
    public Set<String> groups() {
        return Collections.unmodifiableSet(sinceMillis.keySet());
    }

    @Override
    public void addHandlers(CommandHandlers handlers) {
        handlers.on(TrackIdleGroupsCommand.class, this::track)
                // A restore or recovery may have lost the latest activity of any group.
                .before(ResumeRetentionCommand.class, resume -> groups().forEach(this::remove));
    }

    private boolean track(TrackIdleGroupsCommand command) {
        command.active().forEach(this::remove);
        if (command.fromMillis() != serviceMillis) {
            return false;
        }
        if (command.toMillis() > serviceMillis) {
            serviceMillis = command.toMillis();
            numbers.putNumber(SERVICE_TIME, serviceMillis);
        }
        for (String group : command.idle()) {
            sinceMillis.put(group, serviceMillis);
            changes.put(group, serviceMillis);
        }
        return true;
    }

    private void remove(String group) {
        if (sinceMillis.remove(group) != null) {
            changes.remove(group);
        }
    }

    @Override
    public void load(StateImage image) {
        serviceMillis = image.rows(FeatureLevel.NUMBERS).getOrDefault(SERVICE_TIME, 0L);
        sinceMillis.putAll(image.rows(TABLE));
    }

    @Override
    public void takeChanges(StateDelta.Builder delta) {
        delta.add(TABLE, changes.take());
    }

    @Override
    public void clear() {
        sinceMillis.clear();
    }

    @Override
    public void removeTopic(Topic topic) {
        // The coordinator removes the rows of groups that have no offsets left in any shard.
    }
}
