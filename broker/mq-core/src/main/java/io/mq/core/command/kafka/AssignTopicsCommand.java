package io.mq.core.command.kafka;

import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.CommandType;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import java.util.List;

/** Records that the Kafka members of a group have partitions of some topics, or that they no longer have any. */
public record AssignTopicsCommand(String group, List<String> topics, boolean isAssigned) implements Command<Boolean> {

    /** Keeps the command below 64 KiB. */
    public static final int TOPICS_MAX = 200;

    @Override
    public CommandType type() {
        return CommandType.ASSIGN_KAFKA_TOPICS;
    }

    @Override
    public CommandTraits traits() {
        return CommandTraits.BOOKKEEPING;
    }

    @Override
    public void pack(Packer out) {
        out.add(group).addAll(topics, out::add).add(isAssigned);
    }

    public static AssignTopicsCommand unpack(Unpacker in) {
        return new AssignTopicsCommand(in.nextText(), in.nextList(in::nextText), in.nextFlag());
    }
}
