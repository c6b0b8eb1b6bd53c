package io.mq.core.command.access;

import io.mq.core.access.AccessEntry;
import io.mq.core.access.AccessPolicy;
import io.mq.core.access.User;
import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.CommandTraits.QueueGrowth;
import io.mq.core.command.CommandTraits.Reserve;
import io.mq.core.command.CommandType;
import io.mq.core.command.Fields;
import io.mq.core.command.access.PutAccessEntryCommand.Expected;
import io.mq.core.message.Packer;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/**
 * Changes a user or a quota by a difference, so that concurrent changes keep each other's results. Returns whether the
 * entry is new, which only a quota can be.
 *
 * @param change the fields to set
 * @param added the roles that a user gains
 * @param removed the roles that a user loses, or the fields that a quota loses
 */
public record EditAccessEntryCommand(AccessEntry change, Set<String> added, Set<String> removed)
        implements Command<Boolean> {

    public EditAccessEntryCommand {
        added = Set.copyOf(added);
        removed = Set.copyOf(removed);
    }

    /** Returns the command that has the same effect on this state. */
    public PutAccessEntryCommand resolve(AccessPolicy policy) {
        String name = change.key().name();
        if (change.key().type() == AccessEntry.Type.USER) {
            Set<String> roles = new HashSet<>(policy.user(name).map(User::roles).orElse(Set.of()));
            roles.addAll(added);
            roles.removeAll(removed);
            return new PutAccessEntryCommand(
                    change.with(User.change(name, Optional.empty(), Optional.empty(), Optional.of(roles))),
                    Expected.SOMETHING);
        }
        Map<String, String> fields =
                new HashMap<>(policy.find(change.key()).map(AccessEntry::fields).orElse(Map.of()));
        fields.putAll(change.fields());
        fields.keySet().removeAll(removed);
        return new PutAccessEntryCommand(new AccessEntry(change.key(), fields), Expected.ANYTHING);
    }

    @Override
    public CommandType type() {
        return CommandType.EDIT_ACCESS_ENTRY;
    }

    @Override
    public CommandTraits traits() {
        return new CommandTraits(
                List.of(),
                budget -> budget.reserveAccessEntry(
                        change.key().type(), policy -> resolve(policy).heapGrowth(policy)),
                QueueGrowth.NONE,
                Reserve.IF_SMALL,
                OptionalLong.empty());
    }

    @Override
    public void pack(Packer out) {
        AccessKeys.put(out, change.key());
        Fields.put(out, change.fieldBytes());
        Fields.put(out, new TreeSet<>(added), name -> Fields.put(out, name));
        Fields.put(out, new TreeSet<>(removed), name -> Fields.put(out, name));
    }

    public static EditAccessEntryCommand read(ByteBuffer source) {
        return new EditAccessEntryCommand(
                AccessEntry.read(AccessKeys.read(source), Fields.bytes(source)),
                Set.copyOf(Fields.list(source, Fields::text)),
                Set.copyOf(Fields.list(source, Fields::text)));
    }
}
