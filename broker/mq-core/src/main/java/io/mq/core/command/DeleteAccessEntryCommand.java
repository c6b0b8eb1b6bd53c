package io.mq.core.command;

import io.mq.core.access.AccessEntry;
import java.nio.ByteBuffer;

/**
 * Deletes a user, a token or an access rule. Deleting a user also deletes the user's tokens and rules. Returns whether
 * the entry existed.
 */
public record DeleteAccessEntryCommand(AccessEntry.Key key) implements Command<Boolean> {

    @Override
    public CommandType type() {
        return CommandType.DELETE_ACCESS_ENTRY;
    }

    @Override
    public int sizeInBytes() {
        return AccessKeys.sizeOf(key);
    }

    @Override
    public void writeTo(ByteBuffer target) {
        AccessKeys.put(target, key);
    }

    static DeleteAccessEntryCommand read(ByteBuffer source) {
        return new DeleteAccessEntryCommand(AccessKeys.read(source));
    }
}
