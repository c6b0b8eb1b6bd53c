package io.mq.core.command;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;

/**
 * Removes the state of idle idempotent producers. Returns the number of producers removed.
 *
 * @param idleSince the cutoff; a producer that was active at or after this time is kept
 */
public record ExpireProducersCommand(List<Long> producerIds, Instant idleSince) implements Command<Integer> {

    @Override
    public CommandType type() {
        return CommandType.EXPIRE_PRODUCERS;
    }

    @Override
    public int sizeInBytes() {
        return Fields.TIME_BYTES + 4 + producerIds.size() * 8;
    }

    @Override
    public void writeTo(ByteBuffer target) {
        Fields.put(target, idleSince);
        Fields.put(target, producerIds, ByteBuffer::putLong);
    }

    static ExpireProducersCommand read(ByteBuffer source) {
        Instant idleSince = Fields.time(source);
        return new ExpireProducersCommand(Fields.list(source, ByteBuffer::getLong), idleSince);
    }
}
