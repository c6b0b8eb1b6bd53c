package io.mq.core.command.group;

import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.CommandType;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;

/**
 * Deletes a group in one shard and raises the group's fence there, provided that the fence still has the given value.
 * A delayed command thus cannot delete a later group of the same name. Returns false if the fence has changed.
 */
public record DeleteFencedGroupCommand(String group, long fence) implements Command<Boolean> {

    @Override
    public CommandType type() {
        return CommandType.DELETE_FENCED_GROUP;
    }

    @Override
    public CommandTraits traits() {
        return CommandTraits.BOOKKEEPING;
    }

    @Override
    public void pack(Packer out) {
        out.add(group).add(fence);
    }

    public static DeleteFencedGroupCommand unpack(Unpacker in) {
        return new DeleteFencedGroupCommand(in.nextText(), in.nextLong());
    }
}
