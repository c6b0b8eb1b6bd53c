package io.mq.core.command;

import io.mq.core.command.connection.OpenConnectionCommand;
import io.mq.core.command.connection.PutClaimCommand;
import io.mq.core.command.connection.ReleaseClaimCommand;
import io.mq.core.command.group.DeleteFencedGroupCommand;
import io.mq.core.command.group.TrackIdleGroupsCommand;
import io.mq.core.command.kafka.AssignTopicsCommand;
import io.mq.core.command.log.AcceptGapCommand;
import io.mq.core.command.log.DeleteSettledCommand;
import io.mq.core.command.log.DeleteSettledCommand.Skip;
import io.mq.core.message.Claim;
import io.mq.core.message.PartitionId;
import java.util.List;
import java.util.Random;

/** Generates one command of each type for connection records, idle groups, gaps and {@code delete_settled}. */
public final class ConnectionCommandMix {

    private ConnectionCommandMix() {}

    public static List<Command<?>> of(Random random, PartitionId partition) {
        long connection = 1L + random.nextInt(2);
        Claim.Kind kind = List.of(Claim.Kind.values()).get(1 + random.nextInt(Claim.Kind.values().length - 1));
        Claim claim = new Claim(3 + random.nextInt(4), connection, kind, "g" + random.nextInt(3), Claim.State.HELD, 0);
        return List.of(
                new OpenConnectionCommand(connection, "ann", random.nextInt(4) == 0),
                new PutClaimCommand(random.nextInt(5) == 0 ? claim.with(Claim.State.DELETING) : claim),
                new ReleaseClaimCommand(
                        1 + random.nextInt(6),
                        List.of(Claim.State.values()).get(random.nextInt(4) % 3),
                        random.nextInt(9)),
                new DeleteFencedGroupCommand(claim.name(), random.nextInt(3)),
                new TrackIdleGroupsCommand(connection - 1, 1, List.of(claim.name()), List.of("g" + claim.id() % 3)),
                new AssignTopicsCommand(claim.name(), List.of("t" + connection), claim.id() > 3),
                new AcceptGapCommand(partition, claim.id()),
                new DeleteSettledCommand(partition, claim.id(), List.of(new Skip(claim.name(), 0))),
                new DeleteSettledCommand(partition, random.nextInt(60)));
    }
}
