package io.mq.core.command;

import java.nio.ByteBuffer;

/**
 * A no-op command that takes up log space. Used to fill the current Raft log file, because only a full file can be
 * purged.
 */
public record PaddingCommand() implements Command<Boolean> {

    public static final int BYTES = 32 << 10;

    @Override
    public CommandType type() {
        return CommandType.PADDING;
    }

    @Override
    public int sizeInBytes() {
        return BYTES;
    }

    @Override
    public void writeTo(ByteBuffer target) {
        target.put(new byte[BYTES]);
    }

    static PaddingCommand read(ByteBuffer source) {
        source.get(new byte[BYTES]);
        return new PaddingCommand();
    }
}
