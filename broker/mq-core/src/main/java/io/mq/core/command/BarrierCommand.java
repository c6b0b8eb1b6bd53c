package io.mq.core.command;

import io.mq.core.message.Packer;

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
    public CommandTraits traits() {
        return CommandTraits.BOOKKEEPING;
    }

    @Override
    public void pack(Packer out) {}
}
