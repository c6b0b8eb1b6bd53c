package io.mq.core.delivery;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** What a node does for a consumer. In a cluster, one node may say which partitions it reads while others send them. */
public sealed interface Duty {

    Duty WHOLE = new Whole();

    /** The home assigns partitions and sends their messages. */
    record Whole() implements Duty {}

    /**
     * The home assigns partitions and sends none of their messages.
     *
     * @param rejoin empty for a consumer that comes for the first time
     */
    record Assigning(Optional<Rejoin> rejoin) implements Duty {}

    /**
     * A node sends the partitions that it is told to, through a {@link Feed}.
     *
     * @param shard the one that all of them are in, and that the node has to lead; empty to send from any of its replicas
     */
    record Feeding(OptionalInt shard) implements Duty {}

    /**
     * What a member says that has lost touch with its group's home, and has read on.
     *
     * @param held the generation of each partition that it reads
     * @param yields whether it leaves its place to a member of the same name, instead of ending that one
     */
    record Rejoin(Map<Integer, Long> held, boolean yields) {}
}
