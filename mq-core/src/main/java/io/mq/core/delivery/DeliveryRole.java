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
     * The node only sends messages, through a {@link FetchSession}, for the partitions that the consumer requests.
     *
     * @param shard the shard that must hold all these partitions and that this node must lead; empty to read from any
     *     replica on this node
     */
    record FetchServing(OptionalInt shard) implements DeliveryRole {}

    /**
     * The state reported by a member that lost its group coordinator and kept reading.
     *
     * @param held the generation of each partition that the member is reading
     * @param yields if true, the rejoin fails when a member with the same id exists, instead of fencing that member
     */
    record Rejoin(Map<Integer, Long> held, boolean yields) {}
}
