package io.mq.core.session.auth;

import io.mq.core.access.AccessPolicy;
import io.mq.core.access.AccessToken;
import io.mq.core.access.Passwords;
import io.mq.core.access.User;
import io.mq.core.broker.RefusalCheck;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.CharBuffer;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Verifies and hashes passwords on a single dedicated thread, because each operation takes tens of milliseconds. A
 * password guessing attack can therefore delay only other sign-ins, and only until {@link LoginThrottle} throttles the
 * attacker.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class PasswordChecks {

    private static final Logger LOG = System.getLogger(PasswordChecks.class.getName());

    /** The capacity of the queue of password checks. A full queue drains in about two seconds. */
    private static final int WAITING_MAX = 32;

    /**
     * The maximum number of calls that may wait for a password check. Each waiting call keeps its headers in memory.
     */
    private static final int CALLS_MAX = 512;

    /**
     * The retry delay suggested to a client when too many password checks are waiting. About half of a full queue
     * drains in this time.
     */
    private static final Duration BUSY_RETRY = Duration.ofSeconds(1);

    /**
     * The maximum number of different passwords that are checked concurrently for one user and address. Two are allowed
     * because, after a password change, programs on one machine may send both the old and the new password. A third
     * suggests guessing.
     */
    private static final int CONCURRENT_ATTEMPTS_MAX = 2;

    private static final int PROVEN_MAX = 10_000;

    private static final long IDLE_SECONDS = 10;

    private final AccessPolicy policy;
    private final ExternalUsers externalUsers;
    private final RefusalCheck refusals;
    private final LoginThrottle loginThrottle;

    /**
     * Counts the mismatches with a possibly stale replica. A throttled address has its passwords checked only after the
     * node has caught up. Guessing thus stays slow on a node that is cut off, yet valid passwords that an empty node
     * did not know delay nobody once it has its data.
     */
    private final LoginThrottle staleThrottle;

    private final ThreadPoolExecutor checks;

    /**
     * Checks in progress. Concurrent calls with the same credentials share one check, so they do not fill the queue.
     */
    private final Map<Attempt, CompletableFuture<Identity>> inProgress = new ConcurrentHashMap<>();

    private final Semaphore calls = new Semaphore(CALLS_MAX);

    /** Digests of the addresses and users that have passed {@link #checkProof}, oldest first. Guarded by itself. */
    private final Set<String> proven = new LinkedHashSet<>();

    /** Whether the last call to an identity store failed. Used to log only one warning per outage. */
    private volatile boolean isStoreFailing;

    private record Attempt(String user, CharBuffer password, String address) {}

    public PasswordChecks(
            AccessPolicy policy, ExternalUsers externalUsers, RefusalCheck refusals, LongSupplier nanoClock) {
        this.refusals = refusals;
        this.staleThrottle = new LoginThrottle(nanoClock);
        this.policy = policy;
        this.externalUsers = externalUsers;
        this.loginThrottle = new LoginThrottle(nanoClock);
        this.checks = new ThreadPoolExecutor(
                1, 1, IDLE_SECONDS, TimeUnit.SECONDS, new ArrayBlockingQueue<>(WAITING_MAX), task -> {
                    Thread thread = new Thread(task, "mq-passwords");
                    thread.setDaemon(true);
                    return thread;
                });
        checks.allowCoreThreadTimeOut(true);
    }

    /**
     * Verifies a password. The future fails with the same {@link Reason#UNAUTHENTICATED} error for a wrong password and
     * for an unknown user, and in both cases with {@link Reason#NOT_LEADER} if this node cannot catch up.
     *
     * @param address the client's address
     * @throws BrokerException {@link Reason#BROKER_BUSY} if the address is throttled or too many calls are waiting
     */
    public CompletableFuture<Identity> check(String user, char[] password, String address) {
        admit(user, password, address);
        Attempt attempt = new Attempt(user, CharBuffer.wrap(password), address);
        if (!calls.tryAcquire()) {
            throw BrokerException.of(
                            Reason.BROKER_BUSY,
                            "%d calls are already waiting for a password check; try again".formatted(CALLS_MAX))
                    .retryAfter(BUSY_RETRY);
        }
        CompletableFuture<Identity> check =
                inProgress.computeIfAbsent(attempt, first -> start(user, password, address));
        return check.whenComplete((identity, failure) -> {
            inProgress.remove(attempt, check);
            calls.release();
        });
    }

    /** @throws BrokerException {@link Reason#BROKER_BUSY} if the address may not try this password at the moment */
    public void admit(String user, char[] password, String address) {
        loginThrottle.requireNotThrottled(address);
        limitConcurrentAttempts(new Attempt(user, CharBuffer.wrap(password), address));
    }

    /**
     * Like {@link #check}, for a proof that is cheap enough to check on the caller's thread.
     *
     * <p>Proofs cannot be cached, so one misconfigured program would lock out all others at its address. A user who has
     * signed in from an address before is therefore throttled there only by failures under that name.
     */
    CompletableFuture<Identity> checkProof(String user, String address, Supplier<Optional<Identity>> lookup) {
        String pair = AccessToken.hash(address + " " + user);
        // The lock also keeps parallel guesses from passing the throttle together.
        synchronized (proven) {
            String source = proven.contains(pair) ? pair : address;
            try {
                CompletableFuture<Identity> check = refusals.mayBeBehind()
                        ? checkInReplica(user, source, lookup)
                        : CompletableFuture.completedFuture(checkNow(user, source, lookup));
                return check.thenApply(identity -> {
                    addProven(pair);
                    return identity;
                });
            } catch (BrokerException e) {
                return CompletableFuture.failedFuture(e);
            }
        }
    }

    private void addProven(String pair) {
        synchronized (proven) {
            proven.remove(pair);
            proven.add(pair);
            if (proven.size() > PROVEN_MAX) {
                proven.remove(proven.iterator().next());
            }
        }
    }

    /**
     * Limits concurrent attempts per user and address. Otherwise an attacker could fill the queue before the first
     * failure triggers the login throttle.
     */
    private void limitConcurrentAttempts(Attempt attempt) {
        long concurrentAttempts = inProgress.keySet().stream()
                .filter(other -> other.user.equals(attempt.user) && other.address.equals(attempt.address))
                .count();
        if (concurrentAttempts >= CONCURRENT_ATTEMPTS_MAX && !inProgress.containsKey(attempt)) {
            throw BrokerException.of(
                            Reason.BROKER_BUSY,
                            "other passwords of this user from this address are being checked; try again")
                    .retryAfter(BUSY_RETRY);
        }
    }

    /** Hashes a password for storage. */
    public CompletableFuture<String> hash(String password) {
        if (password.isEmpty() || password.length() > Passwords.CHARS_MAX) {
            throw BrokerException.of(
                    Reason.INVALID_FIELD,
                    "password: found %d characters, expected 1 to %d".formatted(password.length(), Passwords.CHARS_MAX),
                    Map.of("field", "password"));
        }
        return enqueue(() -> Passwords.hash(password.toCharArray()));
    }

    <T> CompletableFuture<T> enqueue(Supplier<T> work) {
        try {
            return CompletableFuture.supplyAsync(work, checks);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(
                    BrokerException.of(Reason.BROKER_BUSY, "too many password checks are waiting; try again")
                            .retryAfter(BUSY_RETRY));
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The nested future is flattened.
    private CompletableFuture<Identity> start(String user, char[] password, String address) {
        Supplier<Optional<Identity>> lookup = () -> find(user, password);
        return refusals.mayBeBehind()
                ? enqueue(() -> checkInReplica(user, address, lookup)).thenCompose(check -> check)
                : enqueue(() -> checkNow(user, address, lookup));
    }

    /** Accepts a matching password at once, so that operators can sign in to a node without a quorum. */
    private CompletableFuture<Identity> checkInReplica(
            String user, String address, Supplier<Optional<Identity>> lookup) {
        loginThrottle.requireNotThrottled(address);
        if (staleThrottle.isThrottled(address)) {
            return checkAfterBarrier(user, address, lookup);
        }
        Optional<User> before = policy.user(user);
        Optional<Identity> found = lookup.get();
        if (found.isPresent()) {
            return CompletableFuture.completedFuture(checkNow(user, address, () -> found));
        }
        staleThrottle.failed(address, user);
        // An identity store may lock accounts, so it must not see one wrong password twice.
        return checkAfterBarrier(user, address, () -> policy.user(user).equals(before) ? found : lookup.get());
    }

    private CompletableFuture<Identity> checkAfterBarrier(
            String user, String address, Supplier<Optional<Identity>> lookup) {
        return refusals.catchUp().thenCompose(done -> enqueue(() -> checkNow(user, address, lookup)));
    }

    private Identity checkNow(String user, String address, Supplier<Optional<Identity>> lookup) {
        // Check the throttle again, because other attempts from this address may have failed while this one was queued.
        loginThrottle.requireNotThrottled(address);
        Identity identity = lookup.get().orElseThrow(() -> {
            loginThrottle.failed(address, user);
            return wrong();
        });
        loginThrottle.succeeded(address, user);
        staleThrottle.succeeded(address, user);
        return identity;
    }

    private Optional<Identity> find(String user, char[] password) {
        Optional<User> known = policy.user(user);
        if (known.isEmpty()) {
            Optional<Identity> other = findExternal(user, password);
            if (other.isEmpty()) {
                // Take as long as a real check, so that the response time does not reveal which users exist.
                Passwords.checkDummyHash(password);
            }
            return other;
        }
        Optional<String> hash = known.get().passwordHash();
        if (hash.isEmpty()) {
            Passwords.checkDummyHash(password);
            return Optional.empty();
        }
        return Passwords.matches(password, hash.get())
                ? Optional.of(Identity.ofPassword(user, hash.get()))
                : Optional.empty();
    }

    /**
     * Checks the password with the identity stores. A store failure is treated as a wrong password, because a different
     * error would reveal that the user does not exist in mq.
     */
    private Optional<Identity> findExternal(String user, char[] password) {
        try {
            Optional<Identity> found = externalUsers.find(user, password);
            isStoreFailing = false;
            return found;
        } catch (RuntimeException e) {
            LOG.log(
                    isStoreFailing ? Level.DEBUG : Level.WARNING,
                    "An identity store failed; its users cannot authenticate",
                    e);
            isStoreFailing = true;
            return Optional.empty();
        }
    }

    private static BrokerException wrong() {
        return BrokerException.of(
                Reason.UNAUTHENTICATED, "user or password is wrong; an administrator can reset the password");
    }
}
