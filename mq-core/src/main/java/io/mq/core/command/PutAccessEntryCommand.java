package io.mq.core.command;

import io.mq.core.access.AccessEntry;
import io.mq.core.access.AccessPolicy;
import io.mq.core.access.User;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Keeps a user, a token or a rule; answers whether it is new. */
public record PutAccessEntryCommand(AccessEntry entry, Expected expected) implements Command<Boolean> {

    /** The checkpoint of 0.3.0 holds 32,000 bytes; the rest is for a user's password hash, which may come apart. */
    private static final int SMALL_BYTES_MAX = 31_700;

    /** What has to be there under the key, or the command is refused. Stored as a byte. */
    public enum Expected {
        ANYTHING,
        NOTHING,
        /** The command's fields replace those of their names, and the others stay as they are when it is applied. */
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
    public void writeTo(ByteBuffer target) {
        target.put((byte) expected.ordinal());
        AccessKeys.put(target, entry.key());
        byte[] fields = entry.fieldBytes();
        target.putInt(fields.length).put(fields);
    }

    /** How much heap applying it adds to a policy. Nothing for an administrator from 'mq secure', who must always get in. */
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
