package io.mq.core.encryption;

import io.mq.core.message.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.random.RandomGenerator;

/** A master key whose secret comes from the node's configuration and is held in memory. */
final class SecretMasterKey implements MasterKey {

    private final long id;
    private final XaesGcm cipher;

    SecretMasterKey(byte[] secret, RandomGenerator random) {
        this.id = idOf(secret);
        this.cipher = new XaesGcm(secret, random);
    }

    private static long idOf(byte[] secret) {
        MessageDigest digest = Sha256.newDigest();
        digest.update("mq master key".getBytes(StandardCharsets.UTF_8));
        // The id must not be 0, which means "no key".
        return Math.max(1, ByteBuffer.wrap(digest.digest(secret)).getLong() & Long.MAX_VALUE);
    }

    @Override
    public long id() {
        return id;
    }

    @Override
    public byte[] wrap(byte[] context, byte[] key) {
        return cipher.encrypt(context, key);
    }

    @Override
    public byte[] unwrap(byte[] context, byte[] wrapped) throws GeneralSecurityException {
        return cipher.decrypt(context, wrapped);
    }
}
