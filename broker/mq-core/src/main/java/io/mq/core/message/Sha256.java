package io.mq.core.message;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Provides the hash function that every Java platform has. */
public final class Sha256 {
    private Sha256() {}

    public static MessageDigest newDigest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }
}
