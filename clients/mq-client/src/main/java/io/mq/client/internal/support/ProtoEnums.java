package io.mq.client.internal.support;

import io.mq.client.DeliveryState;
import io.mq.client.Durability;
import java.util.Optional;

/** Converts between the public enums and their protobuf counterparts, without adding methods to the public API. */
public final class ProtoEnums {

    private static final DeliveryState[] DELIVERY_STATES = DeliveryState.values();

    private ProtoEnums() {}

    public static DeliveryState deliveryState(io.mq.proto.DeliveryState proto) {
        return Fields.named(DELIVERY_STATES, proto).orElse(DeliveryState.UNKNOWN);
    }

    public static Optional<Durability> durability(io.mq.proto.Durability proto) {
        return switch (proto) {
            case WRITTEN -> Optional.of(Durability.WRITTEN);
            case FSYNCED -> Optional.of(Durability.FSYNCED);
            case REPLICATED -> Optional.of(Durability.REPLICATED);
            // A durability level that only a newer server knows is stronger than all levels above. Report the strongest
            // level that this client knows.
            case UNRECOGNIZED -> Optional.of(Durability.REPLICATED);
            case DURABILITY_UNSPECIFIED -> Optional.empty();
        };
    }

    public static int number(Durability durability) {
        return switch (durability) {
            case WRITTEN -> io.mq.proto.Durability.WRITTEN_VALUE;
            case FSYNCED -> io.mq.proto.Durability.FSYNCED_VALUE;
            case REPLICATED -> io.mq.proto.Durability.REPLICATED_VALUE;
        };
    }
}
