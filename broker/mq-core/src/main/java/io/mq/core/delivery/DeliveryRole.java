package io.mq.core.delivery;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The role that a node plays for a consumer. In a cluster, one node may assign the consumer's partitions while other
 * nodes send the messages.
 */
public sealed interface DeliveryRole {

    DeliveryRole WHOLE = new Whole();

    /** The group coordinator both assigns partitions and sends their messages. */
    record Whole() implements DeliveryRole {}

    /**
     * The group coordinator only assigns partitions.
     *
     * @param rejoin empty if the consumer is joining for the first time
     */
    record Assigning(Optional<Rejoin> rejoin) implements DeliveryRole {}

    /**
     * The node only sends messages, through a {@link FetchSession}. The consumer names the partitions to send.
     *
     * @param shard if present, all requested partitions must be in this shard, and this node must lead it. If empty,
     *     this node reads from its local replicas, whether or not it leads their shards.
     */
    record FetchServing(OptionalInt shard) implements DeliveryRole {}

    /**
     * The state reported by a member that lost its group coordinator and kept reading.
     *
     * @param held the generation of each partition that the member is reading
     * @param yields decides what happens if a member with the same id exists: if true, the rejoin fails; if false, the
     *     existing member is fenced
     */
    record Rejoin(Map<Integer, Long> held, boolean yields) {}
}
