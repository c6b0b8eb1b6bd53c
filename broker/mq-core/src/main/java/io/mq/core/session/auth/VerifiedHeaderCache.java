package io.mq.core.session.auth;

import io.mq.core.message.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Caches verified {@code authorization} headers, so that bcrypt does not run for every call. To keep passwords out of
 * the cache, it stores only a hash of each header, salted with a random per-process secret.
 *
 * <p>Thread-safe.
 */
public final class VerifiedHeaderCache {

    /**
     * The maximum heap size of the cache. It fits about 10,000 ordinary credentials, or 450 JWTs with 150 groups each.
     * Evicting a JWT is cheap, because verifying it again takes only one signature check.
     */
    private static final long BYTES_MAX = 6 << 20;

    private static final int ENTRY_BYTES = 500;

    /** The heap overhead of one role name, excluding its characters. */
    private static final int ROLE_BYTES = 50;

    /** The heap size of one address from which a header has come. */
    private static final int ADDRESS_BYTES = 120;

    /** The most addresses that are remembered for a header. Each further one must be admitted for every call. */
    private static final int ADDRESSES_MAX = 1_000;

    private static final int KEY_BYTES = 32;

    /**
     * How long an external identity is cached. Identity providers do not report revocations, so the credentials are
     * verified again after this time.
     */
    private static final long NAMED_NANOS = Duration.ofMinutes(1).toNanos();

    private final LongSupplier nanoClock;

    private final byte[] key = new byte[KEY_BYTES];

    /** In LRU order. Guarded by {@code this}. */
    private final Map<ByteBuffer, Known> identities = new LinkedHashMap<>(16, 0.75f, true);

    /** The estimated heap size of {@link #identities}. Guarded by {@code this}. */
    private long bytes;

    private record Known(Identity identity, long sinceNanos, long roleBytes, Set<String> addresses) {

        long bytes() {
            return ENTRY_BYTES + roleBytes + (long) ADDRESS_BYTES * addresses.size();
        }
    }

    public VerifiedHeaderCache(RandomGenerator random, LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        random.nextBytes(key);
    }

    /**
     * @param admission runs if the header has so far come only from other addresses, and throws to refuse it. Without
     *     it, a throttled address could go on guessing a password that another client uses
     */
    public Optional<Identity> find(String header, String address, Runnable admission) {
        ByteBuffer hash = hash(header);
        synchronized (this) {
            Known known = identities.get(hash);
            if (known == null || isExpired(known)) {
                return Optional.empty();
            }
            if (!known.addresses.contains(address)) {
                admission.run();
                addAddress(known, address);
            }
            return Optional.of(known.identity);
        }
    }

    private boolean isExpired(Known known) {
        return known.identity instanceof Identity.Named && nanoClock.getAsLong() - known.sinceNanos >= NAMED_NANOS;
    }

    public void add(String header, String address, Identity identity) {
        long roleBytes = identity instanceof Identity.Named named
                ? named.roles().stream()
                        .mapToLong(role -> ROLE_BYTES + role.length())
                        .sum()
                : 0;
        ByteBuffer hash = hash(header);
        synchronized (this) {
            Known replaced = identities.get(hash);
            Known added = new Known(
                    identity,
                    nanoClock.getAsLong(),
                    roleBytes,
                    replaced == null ? new HashSet<>(2) : replaced.addresses);
            identities.put(hash, added);
            bytes += added.bytes() - (replaced == null ? 0 : replaced.bytes());
            addAddress(added, address);
        }
    }

    private void addAddress(Known known, String address) {
        if (known.addresses.size() < ADDRESSES_MAX && known.addresses.add(address)) {
            bytes += ADDRESS_BYTES;
        }
        for (Iterator<Known> oldest = identities.values().iterator(); bytes > BYTES_MAX; oldest.remove()) {
            bytes -= oldest.next().bytes();
        }
    }

    private ByteBuffer hash(String header) {
        MessageDigest digest = Sha256.newDigest();
        digest.update(key);
        return ByteBuffer.wrap(digest.digest(header.getBytes(StandardCharsets.UTF_8)));
    }
}
