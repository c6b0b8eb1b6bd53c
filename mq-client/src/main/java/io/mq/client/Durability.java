package io.mq.client;

import java.util.Optional;

/** The failures that a stored message survives. The levels are listed from weakest to strongest. */
public enum Durability {
    /** The message survives a crash or kill of the server process. */
    WRITTEN(io.mq.proto.Durability.WRITTEN),
    /** The message survives a power failure. */
    FSYNCED(io.mq.proto.Durability.FSYNCED),
    /** The message survives the loss of a minority of the cluster's nodes, including their disks. */
    REPLICATED(io.mq.proto.Durability.REPLICATED);

    private final io.mq.proto.Durability proto;

    Durability(io.mq.proto.Durability proto) {
        this.proto = proto;
    }

    int number() {
        return proto.getNumber();
    }

    static Optional<Durability> of(io.mq.proto.Durability proto) {
        return switch (proto) {
            case WRITTEN -> Optional.of(WRITTEN);
            case FSYNCED -> Optional.of(FSYNCED);
            case REPLICATED -> Optional.of(REPLICATED);
            // Levels added by newer servers are stronger, so report the strongest level that this client knows.
            case UNRECOGNIZED -> Optional.of(REPLICATED);
            case DURABILITY_UNSPECIFIED -> Optional.empty();
        };
    }
}
