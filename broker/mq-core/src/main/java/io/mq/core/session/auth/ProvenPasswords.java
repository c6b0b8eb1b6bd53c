package io.mq.core.session.auth;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The passwords with which one connection has signed in. Repeating one of them is no guess, so the login throttle lets
 * it pass.
 *
 * <p>Thread-safe.
 */
public final class ProvenPasswords {

    /** Most connections have one user. A proxy's connection has many, and keeps only the latest. */
    private static final int PROOFS_MAX = 8;

    /** Oldest first. Guarded by {@code this}. */
    private final Deque<Proof> proofs = new ArrayDeque<>(1);

    private record Proof(String address, String user, VerifiedHeaderCache.Key header) {}

    synchronized boolean contains(String address, VerifiedHeaderCache.Key header) {
        for (Proof proof : proofs) {
            if (proof.header.equals(header) && proof.address.equals(address)) {
                return true;
            }
        }
        return false;
    }

    synchronized void add(String address, String user, VerifiedHeaderCache.Key header) {
        remove(address, user);
        if (proofs.size() == PROOFS_MAX) {
            proofs.removeFirst();
        }
        proofs.addLast(new Proof(address, user, header));
    }

    synchronized void remove(String address, String user) {
        proofs.removeIf(proof -> proof.user.equals(user) && proof.address.equals(address));
    }
}
