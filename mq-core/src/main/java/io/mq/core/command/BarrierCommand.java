package io.mq.core.command;

import java.nio.ByteBuffer;

/**
 * A no-op command that serves as a read barrier. A node that has applied it has also applied everything committed
 * earlier, even if the node's view of the leader is stale.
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
