package io.mq.core.session;

import io.mq.core.access.Bound;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * One connection of a client. Credentials come with each call, so the connection counts for every user who has signed in on it,
 * from their first call until it closes.
 *
 * <p>Safe for use by any thread.
 */
public final class ClientConnection {

    /** A client that reconnects may arrive before the node has seen its old connection close. */
    private static final Duration RETRY = Duration.ofSeconds(1);

    /** Guarded by {@code this}, like what follows. */
    private final Set<Account> users = new HashSet<>();

    private boolean isClosed;

    /** @throws io.mq.core.error.BrokerException where the user has {@code max} other connections */
    synchronized void admit(Account user, long max) {
        if (isClosed || users.contains(user)) {
            return;
        }
        if (user.connections().getAndUpdate(open -> open < max ? open + 1 : open) >= max) {
            throw Bound.CONNECTIONS.exceeded(max, "close one or share it").retryAfter(RETRY);
        }
        users.add(user);
    }

    /** Gives its users room for another connection. May be called twice. */
    public synchronized void close() {
        isClosed = true;
        users.forEach(user -> user.connections().decrementAndGet());
        users.clear();
    }
}
