package io.mq.core.command;

import java.nio.ByteBuffer;

/** Changes nothing, and takes room in a log: a file of a replicated log can be deleted only once it is full. */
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
