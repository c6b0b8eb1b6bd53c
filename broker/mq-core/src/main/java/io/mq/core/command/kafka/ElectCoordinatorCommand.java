package io.mq.core.command.kafka;

import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.CommandType;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;

/**
 * Starts and returns the next epoch of a shard's Kafka group coordinator.
 *
 * @param after the latest epoch that any shard is known to have seen. The coordinator's own shard can know an earlier
 *     one after {@code mq recover}
 */
public record ElectCoordinatorCommand(CoordinatorEpoch after) implements Command<Long> {

    @Override
    public CommandType type() {
        return CommandType.ELECT_KAFKA_COORDINATOR;
    }

    @Override
    public CommandTraits traits() {
        return CommandTraits.BOOKKEEPING;
    }

    @Override
    public void pack(Packer out) {
        after.pack(out);
    }

    public static ElectCoordinatorCommand unpack(Unpacker in) {
        return new ElectCoordinatorCommand(CoordinatorEpoch.unpack(in));
    }
}
