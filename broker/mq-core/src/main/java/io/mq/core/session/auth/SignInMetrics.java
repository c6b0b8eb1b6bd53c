package io.mq.core.session.auth;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts anonymous calls, failed sign-ins and denied operations. Thread-safe. */
public final class SignInMetrics {

    private static final Logger LOG = System.getLogger(SignInMetrics.class.getName());

    /**
     * The maximum number of anonymous client addresses that are tracked and logged. This is enough to find the clients
     * that still need credentials, without flooding the log.
     */
    private static final int ADDRESSES_MAX = 1_000;

    private final LongAdder anonymousCalls = new LongAdder();
    private final LongAdder failures = new LongAdder();
    private final LongAdder refusals = new LongAdder();
    private final Set<String> anonymousAddresses = ConcurrentHashMap.newKeySet();

    public void anonymous(String address) {
        anonymousCalls.increment();
        if (anonymousAddresses.size() < ADDRESSES_MAX && anonymousAddresses.add(address)) {
            LOG.log(Level.INFO, "A client at {0} is calling without authentication", address);
        }
    }

    public void failed() {
        failures.increment();
    }

    public void refused() {
        refusals.increment();
    }

    /** Returns the number of calls without credentials while authentication is optional. */
    public long anonymousCalls() {
        return anonymousCalls.sum();
    }

    /** Returns the addresses from which anonymous calls have arrived since startup. */
    public Set<String> anonymousAddresses() {
        return Set.copyOf(anonymousAddresses);
    }

    /** Returns the number of sign-ins that failed or were throttled. */
    public long failures() {
        return failures.sum();
    }

    /** Returns the number of operations that were denied. */
    public long refusals() {
        return refusals.sum();
    }
}
