package io.mq.batch;

import java.security.GeneralSecurityException;

/**
 * Authenticated encryption of byte ranges with a single key.
 *
 * <p>Thread-safe.
 */
public interface BatchCipher {

    /** The number of bytes by which a ciphertext is longer than its plaintext. */
    int OVERHEAD_BYTES = 40;

    /**
     * Encrypts a range of {@code source} into {@code target}, which must be a different array. The output is
     * {@link #OVERHEAD_BYTES} longer than the input.
     *
     * @param context the additional authenticated data. It is not stored in the output, and decryption needs the same
     *     bytes.
     */
    void encrypt(byte[] context, byte[] source, int from, int length, byte[] target, int at);

    /**
     * Decrypts the output of {@link #encrypt} into {@code target}, which must be a different array.
     *
     * @throws GeneralSecurityException if the key or the context is wrong, or the ciphertext was modified
     */
    void decrypt(byte[] context, byte[] source, int from, int length, byte[] target, int at)
            throws GeneralSecurityException;
}
