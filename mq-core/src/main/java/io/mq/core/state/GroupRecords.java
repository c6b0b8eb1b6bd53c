package io.mq.core.state;

import io.mq.core.command.DeleteGroupRecordCommand;
import io.mq.core.command.PutGroupRecordCommand;
import io.mq.core.message.GroupRecord;
import io.mq.core.message.Topic;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** The records of consumer groups. Changed by the state's thread, read by any. */
public final class GroupRecords implements StatePart {

    public static final StateTable<String, GroupRecord> GROUPS = new GroupRecordRows();

    private final Map<String, GroupRecord> byName = new ConcurrentHashMap<>();
    private final TableChanges<String, GroupRecord> changes = new TableChanges<>();

    GroupRecords() {}

    public Optional<GroupRecord> find(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    public Stream<GroupRecord> all() {
        return byName.values().stream();
    }

    public boolean contains(GroupRecord group) {
        return group.equals(byName.get(group.name()));
    }

    @Override
    public void addRules(Rules rules) {
        rules.on(PutGroupRecordCommand.class, command -> put(command.group()))
                .on(
                        DeleteGroupRecordCommand.class,
                        command -> find(command.group())
                                .filter(group -> group.createdAt().equals(command.createdAt()))
                                .map(group -> delete(group.name()))
                                .orElse(false));
    }

    private boolean put(GroupRecord group) {
        changes.put(group.name(), group);
        return byName.put(group.name(), group) == null;
    }

    boolean delete(String name) {
        boolean wasThere = byName.remove(name) != null;
        if (wasThere) {
            changes.remove(name);
        }
        return wasThere;
    }

    @Override
    public void load(StateImage image) {
        byName.putAll(image.rows(GROUPS));
    }

    @Override
    public void takeChanges(StateDelta.Builder delta) {
        delta.add(GROUPS, changes.take());
    }

    @Override
    public void clear() {
        byName.clear();
    }

    @Override
    public void removeTopic(Topic topic) {
        // One shard cannot tell whether a group has offsets left in another.
    }
}
