package io.mq.core.command;

import io.mq.core.access.AccessEntry;
import java.nio.ByteBuffer;

/** Encodes the key of an access entry as a one-byte type number followed by the name. */
final class AccessKeys {

    private AccessKeys() {}

    static int sizeOf(AccessEntry.Key key) {
        return 1 + Fields.sizeOf(key.name());
    }

    static void put(ByteBuffer target, AccessEntry.Key key) {
        Fields.put(target.put(key.type().number()), key.name());
    }

    static AccessEntry.Key read(ByteBuffer source) {
        return new AccessEntry.Key(AccessEntry.Type.of(source.get()), Fields.text(source));
    }
}
