package io.mq.core.state.access;

import static io.mq.core.state.table.ColumnType.BYTE;
import static io.mq.core.state.table.ColumnType.BYTES;
import static io.mq.core.state.table.ColumnType.TEXT;

import io.mq.core.access.AccessEntry;
import io.mq.core.access.AccessPolicy;
import io.mq.core.access.AccessToken;
import io.mq.core.access.User;
import io.mq.core.command.access.AccessEdit;
import io.mq.core.command.access.DeleteAccessEntryCommand;
import io.mq.core.command.access.EditAccessEntryCommand;
import io.mq.core.command.access.PutAccessEntryCommand;
import io.mq.core.command.access.PutAccessEntryCommand.Expected;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.part.CommandHandlers;
import io.mq.core.state.part.StatePart;
import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import io.mq.core.state.table.TableChanges;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A shard's users, tokens and access rules. Modified only by the state machine thread; any thread may read. */
public final class AccessState implements StatePart {

    public static final StateTable<AccessEntry.Key, AccessEntry> ENTRIES =
            StateTable.<AccessEntry.Key, AccessEntry>named("access_entry")
                    .key("entry_type", BYTE, key -> key.type().number())
                    .key("name", TEXT, AccessEntry.Key::name)
                    .value("fields", BYTES, AccessEntry::fieldBytes)
                    .readKeyedBy(
                            AccessEntry::key,
                            row -> AccessEntry.read(
                                    new AccessEntry.Key(AccessEntry.Type.of(row.nextByte()), row.nextText()),
                                    row.nextBytes()));

    private final AccessPolicy policy = new AccessPolicy();
    private final TableChanges<AccessEntry.Key, AccessEntry> changes = new TableChanges<>();

    public AccessPolicy policy() {
        return policy;
    }

    @Override
    public void addHandlers(CommandHandlers handlers) {
        handlers.on(PutAccessEntryCommand.class, this::put)
                .on(EditAccessEntryCommand.class, this::edit)
                .on(DeleteAccessEntryCommand.class, command -> delete(command.key()));
    }

    private Boolean edit(EditAccessEntryCommand command) {
        AccessEdit edit = command.against(policy);
        edit.check();
        Optional<PutAccessEntryCommand> stored = edit.stored();
        List<AccessEntry.Key> deleted = edit.deleted();
        // Storing comes first because it can refuse, and so that no reader sees a deleted user without its record.
        stored.ifPresent(this::put);
        deleted.forEach(this::delete);
        return stored.isPresent() || !deleted.isEmpty();
    }

    private Boolean put(PutAccessEntryCommand command) {
        AccessEntry.Key key = command.entry().key();
        Optional<AccessEntry> before = policy.find(key);
        boolean exists = before.isPresent();
        if (exists && command.expected() == Expected.NOTHING) {
            throw refused(Reason.USER_EXISTS, key, "already exists");
        }
        if (!exists && command.expected() == Expected.SOMETHING) {
            throw refused(Reason.USER_NOT_FOUND, key, "does not exist");
        }
        if (isDuplicateInitialAdmin(command.entry())) {
            return false;
        }
        AccessEntry entry =
                command.expected() == Expected.SOMETHING ? before.orElseThrow().with(command.entry()) : command.entry();
        requireOwner(entry);
        policy.put(entry);
        changes.put(key, entry);
        return !exists;
    }

    /**
     * Returns whether this entry would create the administrator from {@code mq secure} a second time. A lagging node
     * may submit such a duplicate. It must be ignored, because it would undo later changes to the password or roles.
     */
    private boolean isDuplicateInitialAdmin(AccessEntry entry) {
        if (entry.key().type() != AccessEntry.Type.USER) {
            return false;
        }
        String origin = User.of(entry).origin();
        return !origin.isEmpty()
                && policy.user(entry.key().name()).map(User::origin).equals(Optional.of(origin));
    }

    /**
     * Rejects a token whose owner does not exist. If a user with the owner's name were created later, the token would
     * grant that user's permissions.
     */
    private void requireOwner(AccessEntry entry) {
        if (entry.key().type() != AccessEntry.Type.TOKEN) {
            return;
        }
        AccessEntry.Key owner =
                new AccessEntry.Key(AccessEntry.Type.USER, AccessToken.of(entry).owner());
        if (!policy.contains(owner)) {
            throw refused(Reason.USER_NOT_FOUND, owner, "does not exist");
        }
    }

    private static BrokerException refused(Reason reason, AccessEntry.Key key, String text) {
        return BrokerException.of(
                reason, "%s '%s' %s".formatted(key.type(), key.name(), text), Map.of("name", key.name()));
    }

    private Boolean delete(AccessEntry.Key key) {
        List<AccessEntry.Key> gone = policy.remove(key);
        gone.forEach(changes::remove);
        return !gone.isEmpty();
    }

    @Override
    public void load(StateImage image) {
        image.rows(ENTRIES).values().forEach(policy::put);
    }

    @Override
    public void takeChanges(StateDelta.Builder delta) {
        delta.add(ENTRIES, changes.take());
    }

    @Override
    public void clear() {
        policy.clear();
    }

    @Override
    public void removeTopic(Topic topic) {
        // Delete only the record of who created the topic. Access rules are kept, because they refer to topics by name
        // and also apply to a future topic with this name.
        delete(new AccessEntry.Key(AccessEntry.Type.TOPIC_CREATOR, topic.name()));
    }
}
