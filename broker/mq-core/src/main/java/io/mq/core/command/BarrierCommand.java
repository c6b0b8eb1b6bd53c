package io.mq.core.command;

import java.nio.ByteBuffer;

/**
 * A no-op command that serves as a read barrier. A node submits it and waits for the result before reading its local
 * state. The state then includes everything committed before the barrier, even if the leader has changed.
 */
public record BarrierCommand() implements Command<Boolean> {

    @Override
    public CommandType type() {
        return CommandType.BARRIER;
    }

    @Override
    public int sizeInBytes() {
        return 0;
    }

    @Override
    public void writeTo(ByteBuffer target) {}
}
