package io.mq.core.command;

import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;

/**
 * Removes one of the two reasons to keep a decided transaction's row, and removes the row if no reason is left. Returns
 * false if the row is missing, undecided, or not kept for that reason.
 */
public record ForgetTransactionCommand(String id, Scope scope) implements PackedCommand<Boolean> {

    /** What the row no longer has to remember. Stored by ordinal, so add new constants only at the end. */
    public enum Scope {
        /** All participants have applied the decision. */
        PARTICIPANTS,
        /** The transaction manager has learned of the heuristic decision. */
        HEURISTIC
    }

    @Override
    public CommandType type() {
        return CommandType.FORGET_TRANSACTION;
    }

    @Override
    public void pack(Packer out) {
        out.add(id).add(scope);
    }

    static ForgetTransactionCommand unpack(Unpacker in) {
        return new ForgetTransactionCommand(in.nextText(), in.nextOf(Scope.values()));
    }
}
