package io.mq.system.chaos.heavy;

import java.util.Optional;

/** Something that the server has acknowledged, and so must still hold after a kill. */
@FunctionalInterface
interface Promise {

    /** Describes what is missing or different, or returns empty if the promise is kept. May be called repeatedly. */
    Optional<String> findBreach(Api api);

    static Optional<String> breachIf(boolean isBroken, String what) {
        return isBroken ? Optional.of(what) : Optional.empty();
    }
}
