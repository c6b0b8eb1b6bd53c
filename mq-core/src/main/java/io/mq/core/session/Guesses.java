package io.mq.core.session;

import io.mq.core.access.AccessToken;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Slows down who guesses passwords: an address waits twice as long after each wrong one. Accounts are never locked, which
 * would let anybody lock out anybody. A right password makes up only for the wrong ones of its own user, or whoever has an
 * account could guess at others' without waiting.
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

    /** So long that whoever waits for it gets fewer guesses than by one each {@link #DELAY_MAX}. */
    private static final Duration FORGOTTEN_AFTER = Duration.ofMinutes(15);

    /** For each address. Failures with further names count, too, and only time makes up for them. */
    private static final int USERS_MAX = 4;

    /** The oldest go first: an attacker with as many addresses meets the queue of the checks. */
    private static final int ADDRESSES_MAX = 10_000;

    private static final int DIGEST_CHARS = 16;

    private final LongSupplier nanoClock;

    /** Guarded by {@code this}; those that failed last come last. */
    private final Map<String, Failures> byAddress = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Failures> eldest) {
            return size() > ADDRESSES_MAX;
        }
    };

    /** Of one address. */
    private static final class Failures {
        /** By {@link #digest}. Invariant: its sum is at most {@link #count}. */
        private final Map<String, Integer> byUser = new HashMap<>(USERS_MAX);

        private int count;
        private long untilNanos;
    }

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

    /** Short whatever the name, so that all addresses together take about 6 MiB at most. */
    private static String digest(String name) {
        return AccessToken.hash(name).substring(0, DIGEST_CHARS);
    }

    synchronized void failed(String address, String name) {
        String user = digest(name);
        long now = nanoClock.getAsLong();
        Failures failures = byAddress.remove(address);
        if (failures == null || now - failures.untilNanos >= FORGOTTEN_AFTER.toNanos()) {
            failures = new Failures();
        }
        failures.count++;
        failures.untilNanos = now + delayNanos(failures.count);
        if (failures.byUser.size() < USERS_MAX || failures.byUser.containsKey(user)) {
            failures.byUser.merge(user, 1, Integer::sum);
        }
        byAddress.put(address, failures);
    }

    private static long delayNanos(int failures) {
        if (failures <= FREE) {
            return 0;
        }
        long doubled = DELAY_MIN.toNanos() << Math.min(failures - FREE - 1, DOUBLINGS_MAX);
        return Math.min(doubled, DELAY_MAX.toNanos());
    }

    synchronized void succeeded(String address, String name) {
        String user = digest(name);
        Failures failures = byAddress.get(address);
        if (failures == null || !failures.byUser.containsKey(user)) {
            return;
        }
        failures.count -= failures.byUser.remove(user);
        if (failures.count == 0) {
            byAddress.remove(address);
        }
    }
}
