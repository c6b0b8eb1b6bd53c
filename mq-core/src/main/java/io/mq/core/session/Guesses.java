package io.mq.core.session;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Slows down who guesses passwords: an address waits twice as long after each wrong one. Accounts are never locked, which
 * would let anybody lock out anybody.
 *
 * <p>Safe for use by any thread.
 */
final class Guesses {

    /** Far longer than a check takes, so that one address gets only a small share of a processor. */
    private static final Duration DELAY_MIN = Duration.ofSeconds(1);

    private static final Duration DELAY_MAX = Duration.ofSeconds(30);

    /** People mistype, and several may share an address. */
    private static final int FREE = 5;

    private static final int DOUBLINGS_MAX = 20;

    /** The oldest go first: an attacker with as many addresses meets the queue of the checks. */
    private static final int ADDRESSES_MAX = 10_000;

    private final LongSupplier nanoClock;

    /** Guarded by {@code this}; those that failed last come last. */
    private final Map<String, Failures> byAddress = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Failures> eldest) {
            return size() > ADDRESSES_MAX;
        }
    };

    private record Failures(int count, long untilNanos) {}

    Guesses(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** @throws BrokerException {@link Reason#BROKER_BUSY} while no password from there is looked at */
    synchronized void requireTurn(String address) {
        Failures failures = byAddress.get(address);
        long wait = failures == null ? 0 : failures.untilNanos - nanoClock.getAsLong();
        if (wait > 0) {
            throw BrokerException.of(
                            Reason.BROKER_BUSY, "too many wrong passwords came from this address; try again later")
                    .retryAfter(Duration.ofNanos(wait));
        }
    }

    synchronized void failed(String address) {
        Failures before = byAddress.remove(address);
        int count = before == null ? 1 : before.count + 1;
        long delay = 0;
        if (count > FREE) {
            long doubled = DELAY_MIN.toNanos() << Math.min(count - FREE - 1, DOUBLINGS_MAX);
            delay = Math.min(doubled, DELAY_MAX.toNanos());
        }
        byAddress.put(address, new Failures(count, nanoClock.getAsLong() + delay));
    }

    synchronized void succeeded(String address) {
        byAddress.remove(address);
    }
}
