package io.mq.core.command;

import io.mq.core.access.AccessEntry;
import io.mq.core.access.AccessPolicy;
import io.mq.core.access.User;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Creates or updates a user, a token or an access rule. Returns whether the entry is new. */
public record PutAccessEntryCommand(AccessEntry entry, Expected expected) implements Command<Boolean> {

    /**
     * The size of the largest entry that mq 0.3.0 can safely store. That version's checkpoint allows 32,000 bytes per
     * entry. 300 of those are reserved for a password hash, which a later command may add to a user's entry.
     */
    private static final int SMALL_BYTES_MAX = 31_700;

    /**
     * A precondition on whether the entry already exists. The command is refused if it is not met. Stored by ordinal.
     */
    public enum Expected {
        ANYTHING,
        NOTHING,
        /** The entry must exist. The command updates only the fields that it contains. */
        SOMETHING
    }

    @Override
    public CommandType type() {
        return entry.fieldBytes().length > SMALL_BYTES_MAX
                ? CommandType.PUT_LARGE_ACCESS_ENTRY
                : CommandType.PUT_ACCESS_ENTRY;
    }

    @Override
    public int sizeInBytes() {
        return 1 + AccessKeys.sizeOf(entry.key()) + 4 + entry.fieldBytes().length;
    }

    @Override
    @SuppressWarnings("EnumOrdinal") // The ordinal is part of the stored format.
    public void writeTo(ByteBuffer target) {
        target.put((byte) expected.ordinal());
        AccessKeys.put(target, entry.key());
        byte[] fields = entry.fieldBytes();
        target.putInt(fields.length).put(fields);
    }

    /**
     * Returns by how many heap bytes this command would grow the access policy, for the check against the memory limit.
     * Returns 0 for an administrator created by {@code mq secure}, so that this user can be created even at the limit.
     */
    public long heapGrowth(AccessPolicy policy) {
        if (entry.key().type() == AccessEntry.Type.USER
                && !User.of(entry).origin().isEmpty()) {
            return 0;
        }
        Optional<AccessEntry> before = policy.find(entry.key());
        AccessEntry after = expected == Expected.SOMETHING
                ? before.map(present -> present.with(entry)).orElse(entry)
                : entry;
        return after.heapBytes() - before.map(AccessEntry::heapBytes).orElse(0L);
    }

    static PutAccessEntryCommand read(ByteBuffer source) {
        Expected expected = Expected.values()[source.get()];
        AccessEntry.Key key = AccessKeys.read(source);
        byte[] fields = new byte[source.getInt()];
        source.get(fields);
        return new PutAccessEntryCommand(AccessEntry.read(key, fields), expected);
    }
}
