package io.mq.core.command;

import io.mq.core.message.Packer;
import java.nio.ByteBuffer;

/**
 * A command that is encoded with a {@link Packer}. Its timestamps come from the submitting node's clock, in
 * milliseconds since the Unix epoch.
 */
public interface PackedCommand<R> extends Command<R> {
    void pack(Packer out);

    @Override
    default int sizeInBytes() {
        return Packer.sizeOf(this::pack);
    }

    @Override
    default void writeTo(ByteBuffer target) {
        pack(new Packer(target));
    }
}
