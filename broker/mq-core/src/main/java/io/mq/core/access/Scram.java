package io.mq.core.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/** The variants of SCRAM, with the computations of RFC 5802, section 3. */
public enum Scram {
    SHA_256(256),
    SHA_512(512);

    /** What a server keeps of a password. Instances are never compared. */
    @SuppressWarnings("ArrayRecordComponent")
    record Keys(byte[] storedKey, byte[] serverKey) {}

    private final int bits;

    Scram(int bits) {
        this.bits = bits;
    }

    /** Returns the name of the SASL mechanism. */
    public String mechanism() {
        return "SCRAM-SHA-" + bits;
    }

    Keys derive(char[] password, byte[] salt, int iterations) {
        try {
            byte[] salted = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA" + bits)
                    .generateSecret(new PBEKeySpec(password, salt, iterations, bits))
                    .getEncoded();
            return new Keys(digest(hmac(salted, "Client Key")), hmac(salted, "Server Key"));
        } catch (GeneralSecurityException e) {
            throw unsupported(e);
        }
    }

    /** Returns the server's signature, or empty if the client's proof is wrong. */
    Optional<byte[]> verify(Keys keys, String authMessage, byte[] proof) {
        byte[] clientKey = hmac(keys.storedKey(), authMessage);
        if (proof.length != clientKey.length) {
            return Optional.empty();
        }
        for (int i = 0; i < proof.length; i++) {
            clientKey[i] ^= proof[i];
        }
        // Sign in both cases, so that a throttled client cannot tell a right guess by the response time.
        byte[] signature = hmac(keys.serverKey(), authMessage);
        return MessageDigest.isEqual(digest(clientKey), keys.storedKey()) ? Optional.of(signature) : Optional.empty();
    }

    byte[] hmac(byte[] key, String text) {
        try {
            Mac mac = Mac.getInstance("HmacSHA" + bits);
            mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
            return mac.doFinal(text.getBytes(UTF_8));
        } catch (GeneralSecurityException e) {
            throw unsupported(e);
        }
    }

    private byte[] digest(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-" + bits).digest(bytes);
        } catch (GeneralSecurityException e) {
            throw unsupported(e);
        }
    }

    private IllegalStateException unsupported(GeneralSecurityException cause) {
        return new IllegalStateException("this JVM cannot compute " + mechanism(), cause);
    }
}
