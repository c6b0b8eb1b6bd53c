package io.mq.core.session.auth;

import io.mq.core.message.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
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

    private static final int KEY_BYTES = 32;

    /**
     * How long an external identity is cached. Identity providers do not report revocations, so the credentials are
     * verified again after this time.
     */
    private static final long NAMED_NANOS = Duration.ofMinutes(1).toNanos();

    private final LongSupplier nanoClock;

    private final byte[] key = new byte[KEY_BYTES];

    /** In LRU order. Guarded by {@code this}. */
    private final Map<Key, Known> identities = new LinkedHashMap<>(16, 0.75f, true);

    /** The estimated heap size of {@link #identities}. Guarded by {@code this}. */
    private long bytes;

    /** The salted hash of a header. */
    record Key(ByteBuffer hash) {}

    private record Known(Identity identity, long sinceNanos, long bytes) {}

    public VerifiedHeaderCache(RandomGenerator random, LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        random.nextBytes(key);
    }

    synchronized Optional<Identity> find(Key header) {
        return Optional.ofNullable(identities.get(header))
                .filter(known -> !isExpired(known))
                .map(Known::identity);
    }

    private boolean isExpired(Known known) {
        return known.identity instanceof Identity.Named && nanoClock.getAsLong() - known.sinceNanos >= NAMED_NANOS;
    }

    synchronized void add(Key header, Identity identity) {
        long roleBytes = identity instanceof Identity.Named named
                ? named.providerRoles().stream()
                        .mapToLong(role -> ROLE_BYTES + role.length())
                        .sum()
                : 0;
        Known added = new Known(identity, nanoClock.getAsLong(), ENTRY_BYTES + roleBytes);
        Known replaced = identities.put(header, added);
        bytes += added.bytes() - (replaced == null ? 0 : replaced.bytes());
        for (Iterator<Known> oldest = identities.values().iterator(); bytes > BYTES_MAX; oldest.remove()) {
            bytes -= oldest.next().bytes();
        }
    }

    Key keyOf(String header) {
        MessageDigest digest = Sha256.newDigest();
        digest.update(key);
        return new Key(ByteBuffer.wrap(digest.digest(header.getBytes(StandardCharsets.UTF_8))));
    }
}
