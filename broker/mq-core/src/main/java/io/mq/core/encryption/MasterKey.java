package io.mq.core.encryption;

import java.security.GeneralSecurityException;

/**
 * A key-encryption key: it wraps topic keys and never encrypts messages directly. An implementation may keep the key in
 * an external service.
 *
 * <p>Implementations must be thread-safe and may block. The node caches unwrapped keys while it runs.
 */
public interface MasterKey {

    /** Returns a non-zero id that identifies the key without revealing anything about it. */
    long id();

    /**
     * Encrypts a topic key with this master key.
     *
     * @param context associated data; the same value must be passed to {@link #unwrap}
     */
    byte[] wrap(byte[] context, byte[] key);

    /**
     * Decrypts a topic key that was wrapped with this master key.
     *
     * @throws GeneralSecurityException if the input was not wrapped by this key with this context
     */
    byte[] unwrap(byte[] context, byte[] wrapped) throws GeneralSecurityException;
}
