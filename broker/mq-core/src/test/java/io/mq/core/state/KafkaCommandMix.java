package io.mq.core.state;

import io.mq.core.command.Command;
import io.mq.core.command.kafka.CoordinatorEpoch;
import io.mq.core.command.kafka.ElectCoordinatorCommand;
import io.mq.core.command.kafka.MembershipRecord;
import io.mq.core.command.kafka.SetGroupIdCommand;
import io.mq.core.command.kafka.SetOffsetsCommand;
import io.mq.core.command.kafka.SetOffsetsCommand.Offset;
import io.mq.core.command.kafka.WriteMembershipCommand;
import io.mq.core.message.PartitionId;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** Random commands of Kafka's group coordinators, some of them from a deposed one. */
final class KafkaCommandMix {

    private KafkaCommandMix() {}

    static Command<?> any(Random random, String group, PartitionId partition, Instant now) {
        CoordinatorEpoch coordinator = new CoordinatorEpoch(random.nextInt(2), random.nextInt(8));
        return switch (random.nextInt(8)) {
            case 0 -> new ElectCoordinatorCommand(coordinator);
            case 1 ->
                new SetGroupIdCommand(
                        coordinator,
                        group,
                        random.nextInt(3) == 0 ? Optional.empty() : Optional.of("я:" + random.nextInt(3)));
            case 2, 3 -> new WriteMembershipCommand(coordinator, List.of(anyRecord(random), anyRecord(random)));
            default ->
                new SetOffsetsCommand(
                        coordinator,
                        group,
                        List.of(new Offset(
                                partition, random.nextInt(6) == 0 ? Offset.DELETED : random.nextInt(60) - 10, "note")),
                        random.nextBoolean(),
                        now);
        };
    }

    private static MembershipRecord anyRecord(Random random) {
        return new MembershipRecord(
                "k" + random.nextInt(4), random.nextInt(1000), ByteBuffer.allocate(random.nextInt(3)));
    }
}
