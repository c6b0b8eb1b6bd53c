package io.mq.bench.neighbours;

import io.mq.bench.server.Endpoint;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Function;

/** The available kinds of misbehaving client. */
enum Neighbour {
    DAMAGED_FRAMES(
            "damaged-frames", "1,000 damaged frames a second, of every kind, on one PublishStream", DamagedFrames::new),
    FALSE_COMMITS("false-commits", "1,000 commits a second of offsets that were never delivered", InvalidCommits::new),
    ENDLESS_CREDIT("endless-credit", "100 consumers a second whose credit overflows a long", EndlessCredit::new),
    RESETS("resets", "1,000 calls a second that are opened and reset", Resets::new),
    DEAF_PRODUCERS(
            "deaf-producers", "10 producers that send at full speed and read no responses", NonReadingProducers::new),
    DEAF_CONSUMERS(
            "deaf-consumers", "100 consumers that grant unlimited credit but never read", NonReadingConsumers::new),
    /** Only meaningful against a server that requires authentication. */
    WRONG_PASSWORDS("wrong-passwords", "100,000 calls a minute, each with another wrong password", WrongPasswords::new);

    private final String label;
    private final String description;

    @SuppressWarnings("ImmutableEnumChecker") // The connectors are stateless constructor references.
    private final Function<Endpoint, BadNeighbour> connector;

    Neighbour(String label, String description, Function<Endpoint, BadNeighbour> connector) {
        this.label = label;
        this.description = description;
        this.connector = connector;
    }

    /** Returns the name used in options and results. */
    String label() {
        return label;
    }

    static Optional<Neighbour> find(String label) {
        return Arrays.stream(values())
                .filter(neighbour -> neighbour.label.equals(label))
                .findFirst();
    }

    String description() {
        return description;
    }

    /** Creates and connects the client. It does not misbehave until {@link BadNeighbour#begin} is called. */
    BadNeighbour connect(Endpoint server) {
        return connector.apply(server);
    }
}
