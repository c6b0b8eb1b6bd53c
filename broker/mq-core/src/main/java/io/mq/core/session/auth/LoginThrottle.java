package io.mq.core.session.auth;

import io.mq.core.access.AccessToken;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Throttles password guessing by client address, or by a narrower source that the caller names. After a few failures, each wrong password doubles the delay before the
 * next attempt.
 *
 * <p>Accounts are never locked, because an attacker could then lock out any user. A correct password clears only the
 * failures for that user name. Otherwise an attacker with a valid account could reset the delay between guesses.
 *
 * <p>Thread-safe.
 */
final class LoginThrottle {

    /**
     * The shortest delay between attempts from a throttled address. It is far longer than a password check takes, so
     * one address cannot keep a CPU busy.
     */
    private static final Duration DELAY_MIN = Duration.ofSeconds(1);

    private static final Duration DELAY_MAX = Duration.ofSeconds(30);

    /** The number of failures allowed without a delay, since people mistype and may share an address. */
    private static final int FAILURES_WITHOUT_DELAY = 5;

    private static final int DOUBLINGS_MAX = 20;

    /**
     * An address's failures are cleared after this long without another failure. The period is long enough that waiting
     * for the reset does not help an attacker: guessing once per {@link #DELAY_MAX} yields more attempts.
     */
    private static final Duration RESET_AFTER = Duration.ofMinutes(15);

    /**
     * The maximum number of user names per address whose failures are counted individually. Failures for further names
     * only add to the address's total, so a later correct password cannot clear them.
     */
    private static final int USERS_MAX = 4;

    /**
     * The number of addresses tracked; the oldest is evicted first. An attacker with more addresses is still limited by
     * the queue of {@link PasswordChecks}.
     */
    private static final int ADDRESSES_MAX = 10_000;

    /** The number of an address's latest wrong passwords that are recognized when they come again. */
    private static final int WRONG_PASSWORDS_MAX = 4;

    private static final int DIGEST_CHARS = 16;

    private final LongSupplier nanoClock;

    /** Ordered by the time of the last failure, oldest first. Guarded by {@code this}. */
    private final Map<String, Failures> byAddress = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Failures> eldest) {
            return size() > ADDRESSES_MAX;
        }
    };

    /** The failed attempts from one address. */
    private static final class Failures {
        /**
         * Failure counts, keyed by the {@link #digest} of the user name. Invariant: their sum is at most
         * {@link #count}.
         */
        private final Map<String, Integer> byUser = new HashMap<>(USERS_MAX);

        /** The {@link #digest} of each wrong password's own source, oldest first. */
        private final Deque<String> wrong = new ArrayDeque<>(0);

        private int count;
        private long untilNanos;
    }

    LoginThrottle(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    synchronized boolean isThrottled(String address) {
        return waitNanos(address) > 0;
    }

    private long waitNanos(String address) {
        Failures found = byAddress.get(address);
        return found == null ? 0 : found.untilNanos - nanoClock.getAsLong();
    }

    /** @throws BrokerException {@link Reason#BROKER_BUSY} if the address is currently throttled */
    synchronized void requireNotThrottled(String address) {
        long wait = waitNanos(address);
        if (wait > 0) {
            throw BrokerException.of(
                            Reason.BROKER_BUSY, "too many wrong passwords came from this address; try again later")
                    .retryAfter(Duration.ofNanos(wait));
        }
    }

    /**
     * Hashes a user name to a short, fixed length, so that {@code byAddress} stays within about 9 MiB however long the
     * names are.
     */
    private static String digest(String name) {
        return AccessToken.hash(name).substring(0, DIGEST_CHARS);
    }

    synchronized void failed(String address, String name) {
        String user = digest(name);
        long now = nanoClock.getAsLong();
        Failures failures = byAddress.remove(address);
        if (failures == null || now - failures.untilNanos >= RESET_AFTER.toNanos()) {
            failures = new Failures();
        }
        failures.count++;
        failures.untilNanos = now + delayNanos(failures.count);
        if (failures.byUser.size() < USERS_MAX || failures.byUser.containsKey(user)) {
            failures.byUser.merge(user, 1, Integer::sum);
        }
        byAddress.put(address, failures);
    }

    /** Notes which password caused a failure of the address, and counts it against that password's own source too. */
    synchronized void rememberWrong(String address, String ownSource, String name) {
        Failures failures = byAddress.get(address);
        if (failures == null || isRepeated(address, ownSource)) {
            return;
        }
        if (failures.wrong.size() == WRONG_PASSWORDS_MAX) {
            failures.wrong.removeFirst();
        }
        failures.wrong.addLast(digest(ownSource));
        failed(ownSource, name);
    }

    synchronized boolean isRepeated(String address, String ownSource) {
        Failures failures = byAddress.get(address);
        return failures != null && failures.wrong.contains(digest(ownSource));
    }

    private static long delayNanos(int failures) {
        if (failures <= FAILURES_WITHOUT_DELAY) {
            return 0;
        }
        long doubled = DELAY_MIN.toNanos() << Math.min(failures - FAILURES_WITHOUT_DELAY - 1, DOUBLINGS_MAX);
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
