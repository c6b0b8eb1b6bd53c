package io.mq.core.state.group;

import static io.mq.core.state.table.ColumnType.LONG;
import static io.mq.core.state.table.ColumnType.TEXT;

import io.mq.core.command.codec.SettingRows;
import io.mq.core.command.group.ConfigureGroupCommand;
import io.mq.core.command.group.DeleteGroupRecordCommand;
import io.mq.core.command.group.PutGroupRecordCommand;
import io.mq.core.filter.Filter;
import io.mq.core.message.group.GroupRecord;
import io.mq.core.message.group.GroupSettings;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.part.CommandHandlers;
import io.mq.core.state.part.StatePart;
import io.mq.core.state.table.Rows;
import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import io.mq.core.state.table.StoredRow;
import io.mq.core.state.table.TableChanges;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * The records of consumer groups: their names, kinds and creation times. In the catalog shard, this class also holds
 * the groups' settings. Modified only by the state machine thread; any thread may read.
 */
public final class GroupRecords implements StatePart {

    public static final StateTable<String, GroupRecord> GROUPS = StateTable.<String, GroupRecord>named("consumer_group")
            .key("group_name", TEXT, name -> name)
            .value("kind", TEXT, group -> group.kind().name())
            .value("created_at_ms", LONG, group -> group.createdAt().toEpochMilli())
            .readKeyedBy(
                    GroupRecord::name,
                    row -> new GroupRecord(row.nextText(), GroupRecord.Kind.valueOf(row.nextText()), row.nextTime()));

    public static final StateTable<String, GroupSettings> SETTINGS = StateTable.<String, GroupSettings>named(
                    "group_settings")
            .key("group_name", TEXT, name -> name)
            .packedValue("settings", SettingRows::packGroup)
            .readAs(StoredRow::nextText, row -> SettingRows.unpackGroup(row.nextPacked()));

    private final Rows<String, GroupRecord> byName = new Rows<>(GROUPS);
    private final Map<String, Configured> configured = new ConcurrentHashMap<>();
    private final TableChanges<String, GroupSettings> changedSettings = new TableChanges<>();
    private final Set<String> filteredLogGroups = ConcurrentHashMap.newKeySet();
    private final AtomicLong added = new AtomicLong();

    private record Configured(GroupSettings settings, Filter filter) {
        Configured(GroupSettings settings) {
            this(settings, Filter.parse(settings.filter()));
        }
    }

    public GroupRecords() {}

    public Optional<GroupRecord> find(String name) {
        return byName.find(name);
    }

    /** Returns a group's settings, or empty if the group was never configured. */
    public Optional<GroupSettings> settings(String name) {
        return Optional.ofNullable(configured.get(name)).map(Configured::settings);
    }

    public Filter filter(String name) {
        Configured group = configured.get(name);
        return group == null ? Filter.ALL : group.filter;
    }

    /** Returns a read-only view of the names of the groups that have settings. */
    public Set<String> configured() {
        return Collections.unmodifiableSet(configured.keySet());
    }

    public Stream<GroupRecord> all() {
        return byName.asMap().values().stream();
    }

    public boolean contains(GroupRecord group) {
        return find(group.name()).filter(group::equals).isPresent();
    }

    @Override
    public void addHandlers(CommandHandlers handlers) {
        handlers.on(
                        PutGroupRecordCommand.class,
                        command -> !configured.containsKey(command.group().name()) && put(command.group()))
                .on(ConfigureGroupCommand.class, this::configure)
                .on(
                        DeleteGroupRecordCommand.class,
                        command -> find(command.group())
                                .filter(group -> group.createdAt().equals(command.createdAt()))
                                .filter(group -> !configured.containsKey(group.name()))
                                .map(group -> delete(group.name()))
                                .orElse(false));
    }

    private boolean configure(ConfigureGroupCommand command) {
        String name = command.group();
        if (!settings(name).equals(command.expected())) {
            return false;
        }
        putSettings(name, command.settings());
        changedSettings.put(name, command.settings());
        put(new GroupRecord(
                name,
                command.settings().kind(),
                find(name).map(GroupRecord::createdAt).orElse(Instant.ofEpochMilli(command.now()))));
        return true;
    }

    private void putSettings(String name, GroupSettings settings) {
        if (configured.put(name, new Configured(settings)) == null) {
            added.incrementAndGet();
        }
        if (settings.isQueue() || settings.filter().isEmpty()) {
            filteredLogGroups.remove(name);
        } else {
            filteredLogGroups.add(name);
        }
    }

    /** Returns how often a group has got its first settings or lost them. */
    public long countGroupChanges() {
        return 2 * added.get() - configured.size();
    }

    /** Returns a read-only view of the names of the log groups that have a filter. */
    public Set<String> filteredLogGroups() {
        return Collections.unmodifiableSet(filteredLogGroups);
    }

    private boolean put(GroupRecord group) {
        return byName.put(group.name(), group);
    }

    boolean delete(String name) {
        if (configured.remove(name) != null) {
            changedSettings.remove(name);
            filteredLogGroups.remove(name);
        }
        return byName.remove(name);
    }

    @Override
    public void load(StateImage image) {
        byName.load(image);
        image.rows(SETTINGS).forEach(this::putSettings);
    }

    @Override
    public void takeChanges(StateDelta.Builder delta) {
        byName.takeChanges(delta);
        delta.add(SETTINGS, changedSettings.take());
    }

    @Override
    public void clear() {
        byName.clear();
        configured.clear();
        filteredLogGroups.clear();
    }

    @Override
    public void removeTopic(Topic topic) {
        // Keep the group records, because a group may still have offsets in another shard.
    }
}
