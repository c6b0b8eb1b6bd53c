package io.mq.core.command.encryption;

import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.CommandTraits.MetadataCost;
import io.mq.core.command.CommandTraits.QueueGrowth;
import io.mq.core.command.CommandTraits.Reserve;
import io.mq.core.command.CommandType;
import io.mq.core.message.Packer;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalLong;

/**
 * Permanently enables encryption in a shard, and sets the master key that wraps the topic keys. Returns the id of the
 * previous master key, or 0 if there was none. Submit this command only when every node with a replica of the shard has
 * the master key.
 */
public record UseMasterKeyCommand(long masterKeyId) implements Command<Long> {

    @Override
    public CommandType type() {
        return CommandType.USE_MASTER_KEY;
    }

    @Override
    public CommandTraits traits() {
        return new CommandTraits(
                List.of(), MetadataCost.NONE, QueueGrowth.NONE, Reserve.IF_SMALL, OptionalLong.of(masterKeyId));
    }

    @Override
    public void pack(Packer out) {
        out.addInt64(masterKeyId);
    }

    public static UseMasterKeyCommand read(ByteBuffer source) {
        return new UseMasterKeyCommand(source.getLong());
    }
}
