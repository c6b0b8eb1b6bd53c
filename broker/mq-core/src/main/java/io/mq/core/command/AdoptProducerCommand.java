package io.mq.core.command;

import java.nio.ByteBuffer;
import java.time.Instant;

/**
 * Copies a producer's new epoch from the catalog shard, which assigns epochs, to another shard. That shard then rejects
 * the producer's batches from earlier epochs. The command is rejected if the shard already has a later epoch.
 *
 * @param topicId the topic to which the producer will publish
 */
public record AdoptProducerCommand(long producerId, int epoch, int topicId, Instant openedAt)
        implements Command<OpenProducerCommand.Opened> {

    @Override
    public CommandType type() {
        return CommandType.ADOPT_PRODUCER;
    }

    @Override
    public int sizeInBytes() {
        return 8 + 4 + 4 + Fields.TIME_BYTES;
    }

    @Override
    public void writeTo(ByteBuffer target) {
        target.putLong(producerId).putInt(epoch).putInt(topicId);
        Fields.put(target, openedAt);
    }

    static AdoptProducerCommand read(ByteBuffer source) {
        return new AdoptProducerCommand(source.getLong(), source.getInt(), source.getInt(), Fields.time(source));
    }
}
