package io.mq.core.command.access;

import io.mq.core.access.AccessEntry;
import io.mq.core.command.Fields;
import io.mq.core.message.Packer;
import java.nio.ByteBuffer;

/** Encodes the key of an access entry as a one-byte type number followed by the name. */
final class AccessKeys {

    private AccessKeys() {}

    static void put(Packer out, AccessEntry.Key key) {
        Fields.put(out.addInt8(key.type().number()), key.name());
    }

    static void put(Packer out, AccessEntry entry) {
        put(out, entry.key());
        Fields.put(out, entry.fieldBytes());
    }

    static AccessEntry readEntry(ByteBuffer source) {
        return AccessEntry.read(read(source), Fields.bytes(source));
    }

    static AccessEntry.Key read(ByteBuffer source) {
        return new AccessEntry.Key(AccessEntry.Type.of(source.get()), Fields.text(source));
    }
}
