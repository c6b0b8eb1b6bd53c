package io.mq.core.command;

import java.nio.ByteBuffer;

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
    public int sizeInBytes() {
        return 8;
    }

    @Override
    public void writeTo(ByteBuffer target) {
        target.putLong(masterKeyId);
    }

    static UseMasterKeyCommand read(ByteBuffer source) {
        return new UseMasterKeyCommand(source.getLong());
    }
}
