package io.mq.core.session.quota;

import io.mq.core.access.QuotaLimit;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * Counts one client connection against connection quotas. Credentials are sent with each call, so several users can
 * share a connection. The connection counts against the quota of each of those users, from the user's first call until
 * the connection closes.
 *
 * <p>Thread-safe.
 */
public final class ClientConnection {

    /**
     * The retry delay suggested to a client that is over its connection quota. A retry may well succeed, because a
     * client can reconnect before this node notices that the old connection has closed.
     */
    private static final Duration RETRY = Duration.ofSeconds(1);

    /** This field and the next are guarded by {@code this}. */
    private final Set<Account> users = new HashSet<>();

    private boolean isClosed;

    /** @throws io.mq.core.error.BrokerException if the user already has {@code max} other connections */
    public synchronized void admit(Account user, long max) {
        if (isClosed || users.contains(user)) {
            return;
        }
        if (user.connections().getAndUpdate(open -> open < max ? open + 1 : open) >= max) {
            throw QuotaLimit.CONNECTIONS
                    .exceeded(max, "close or share a connection")
                    .retryAfter(RETRY);
        }
        users.add(user);
    }

    /** Removes this connection from the connection count of each of its users. Idempotent. */
    public synchronized void close() {
        isClosed = true;
        users.forEach(user -> user.connections().decrementAndGet());
        users.clear();
    }
}
