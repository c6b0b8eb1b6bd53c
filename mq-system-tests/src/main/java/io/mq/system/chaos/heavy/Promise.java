package io.mq.system.chaos.heavy;

import java.util.Optional;

/** Something that the server has acknowledged, and so must still hold after a kill. */
@FunctionalInterface
interface Promise {

    /** What is missing or different; empty where the promise is kept. May be called many times. */
    Optional<String> findBreach(Api api);

    static Optional<String> breachIf(boolean isBroken, String what) {
        return isBroken ? Optional.of(what) : Optional.empty();
    }
}
