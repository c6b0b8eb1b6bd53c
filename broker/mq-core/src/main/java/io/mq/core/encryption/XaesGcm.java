package io.mq.core.encryption;

import io.mq.batch.BatchCipher;
import java.security.GeneralSecurityException;
import java.util.random.RandomGenerator;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Implements XAES-256-GCM, as specified at c2sp.org/XAES-256-GCM. It is AES-256-GCM with a key derived for each nonce.
 * The 24-byte nonces are long enough to be chosen at random by any number of nodes. No nonce counter is needed, and a
 * key can be used any number of times.
 *
 * <p>The encrypted output consists of the nonce, the ciphertext and a 16-byte authentication tag.
 */
public final class XaesGcm implements BatchCipher {

    public static final int KEY_BYTES = 32;
    static final int NONCE_BYTES = 24;

    private static final int BLOCK_BYTES = 16;
    private static final int TAG_BYTES = 16;

    /** The number of leading nonce bytes used for key derivation. The remaining bytes are the GCM nonce. */
    private static final int DERIVATION_NONCE_BYTES = 12;

    /**
     * Cipher instances are cached per thread, because creating one costs more than encrypting a small batch. The values
     * must be JDK types, or a server's thread would keep an undeployed mq in memory.
     */
    private static final ThreadLocal<Cipher> AES = ThreadLocal.withInitial(() -> cipher("AES/ECB/NoPadding"));

    private static final ThreadLocal<Cipher> GCM = ThreadLocal.withInitial(() -> cipher("AES/GCM/NoPadding"));

    private final SecretKeySpec key;
    private final RandomGenerator random;

    /** The first CMAC subkey, called K1 in the specification. */
    private final byte[] subkey;

    /**
     * @param key the 32-byte key, which is copied
     * @param random the source of nonces; must be cryptographically secure and thread-safe
     */
    public XaesGcm(byte[] key, RandomGenerator random) {
        if (key.length != KEY_BYTES) {
            throw new IllegalArgumentException("a key has %d bytes, not %d".formatted(KEY_BYTES, key.length));
        }
        this.key = new SecretKeySpec(key, "AES");
        this.random = random;
        this.subkey = doubled(encrypt(new byte[BLOCK_BYTES]));
    }

    private static Cipher cipher(String transformation) {
        try {
            return Cipher.getInstance(transformation);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM does not support " + transformation, e);
        }
    }

    /** Multiplies a block by x in GF(2^128), as CMAC subkey generation requires. See NIST SP 800-38B, section 6.1. */
    private static byte[] doubled(byte[] block) {
        byte[] result = new byte[BLOCK_BYTES];
        int carry = 0;
        for (int i = BLOCK_BYTES - 1; i >= 0; i--) {
            int shifted = (block[i] & 0xFF) << 1 | carry;
            result[i] = (byte) shifted;
            carry = shifted >>> 8;
        }
        result[BLOCK_BYTES - 1] ^= (byte) (carry * 0x87);
        return result;
    }

    private byte[] encrypt(byte[] blocks) {
        try {
            Cipher aes = AES.get();
            aes.init(Cipher.ENCRYPT_MODE, key);
            return aes.doFinal(blocks);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("AES failed to encrypt whole blocks", e);
        }
    }

    private SecretKeySpec derive(byte[] nonces, int at) {
        byte[] blocks = new byte[2 * BLOCK_BYTES];
        for (int block = 0; block < 2; block++) {
            int from = block * BLOCK_BYTES;
            blocks[from + 1] = (byte) (block + 1);
            blocks[from + 2] = 'X';
            System.arraycopy(nonces, at, blocks, from + BLOCK_BYTES - DERIVATION_NONCE_BYTES, DERIVATION_NONCE_BYTES);
            for (int i = 0; i < BLOCK_BYTES; i++) {
                blocks[from + i] ^= subkey[i];
            }
        }
        return new SecretKeySpec(encrypt(blocks), "AES");
    }

    /** Returns a GCM cipher initialized for the nonce that starts at {@code nonces[at]}. */
    private Cipher gcm(int mode, byte[] nonces, int at, byte[] context) throws GeneralSecurityException {
        GCMParameterSpec rest = new GCMParameterSpec(
                TAG_BYTES * Byte.SIZE, nonces, at + DERIVATION_NONCE_BYTES, NONCE_BYTES - DERIVATION_NONCE_BYTES);
        Cipher gcm = GCM.get();
        gcm.init(mode, derive(nonces, at), rest);
        gcm.updateAAD(context);
        return gcm;
    }

    @Override
    public void encrypt(byte[] context, byte[] source, int from, int length, byte[] target, int at) {
        byte[] nonce = new byte[NONCE_BYTES];
        random.nextBytes(nonce);
        System.arraycopy(nonce, 0, target, at, NONCE_BYTES);
        try {
            gcm(Cipher.ENCRYPT_MODE, nonce, 0, context).doFinal(source, from, length, target, at + NONCE_BYTES);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("AES-GCM encryption failed", e);
        }
    }

    @Override
    public void decrypt(byte[] context, byte[] source, int from, int length, byte[] target, int at)
            throws GeneralSecurityException {
        if (length < OVERHEAD_BYTES) {
            throw new GeneralSecurityException("%d bytes are too short for a nonce and a tag".formatted(length));
        }
        gcm(Cipher.DECRYPT_MODE, source, from, context)
                .doFinal(source, from + NONCE_BYTES, length - NONCE_BYTES, target, at);
    }

    byte[] encrypt(byte[] context, byte[] content) {
        byte[] encrypted = new byte[content.length + OVERHEAD_BYTES];
        encrypt(context, content, 0, content.length, encrypted, 0);
        return encrypted;
    }

    byte[] decrypt(byte[] context, byte[] encrypted) throws GeneralSecurityException {
        byte[] content = new byte[Math.max(0, encrypted.length - OVERHEAD_BYTES)];
        decrypt(context, encrypted, 0, encrypted.length, content, 0);
        return content;
    }
}
