package io.mq.core.command;

import io.mq.core.message.Packer;
import java.nio.ByteBuffer;

/** A command whose fields are written by a {@link Packer}. Its times are milliseconds since 1970, by its submitter's clock. */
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
