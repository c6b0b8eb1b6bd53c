package io.mq.core.session;

import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * The clocks and the random generator that sessions use, replaceable in tests.
 *
 * @param nanoClock a monotonic clock for measuring durations
 * @param random generates secrets
 */
public record SessionPlatform(InstantSource clock, LongSupplier nanoClock, RandomGenerator random) {

    /** Returns the system clocks and a secure random generator. */
    public static SessionPlatform real() {
        return new SessionPlatform(InstantSource.system(), System::nanoTime, new SecureRandom());
    }
}
