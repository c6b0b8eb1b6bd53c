package io.mq.system.chaos.heavy;

import java.util.Optional;

/**
 * A result that the server has acknowledged, such as a stored message. It must still be there after the server is
 * killed and restarted.
 */
@FunctionalInterface
interface Promise {

    /** Describes what is missing or different, or returns empty if the promise is kept. May be called repeatedly. */
    Optional<String> findBreach(Api api);

    static Optional<String> breachIf(boolean isBroken, String what) {
        return isBroken ? Optional.of(what) : Optional.empty();
    }
}
