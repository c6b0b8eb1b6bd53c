package io.mq.core.access;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.BCrypt.Version;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import java.text.Normalizer;

/** Hashes and verifies passwords with bcrypt. Both operations deliberately take tens of milliseconds. */
public final class Passwords {

    /** The bcrypt cost factor: the base-2 logarithm of the number of rounds. */
    private static final int COST = 10;

    /**
     * The maximum password length. It fits any realistic password, and limits how much input an attacker can make the
     * server hash.
     */
    public static final int CHARS_MAX = 1_000;

    private static final Version VERSION = Version.VERSION_2B;

    /** A dummy hash that is checked for unknown users, so that response times do not reveal which users exist. */
    private static final String DUMMY_HASH = hash(new char[] {'\uFFFF'});

    private Passwords() {}

    public static String hash(char[] password) {
        // bcrypt reads only 72 bytes, so longer passwords are hashed with SHA-512 first.
        return BCrypt.with(VERSION, LongPasswordStrategies.hashSha512(VERSION))
                .hashToString(COST, normalized(password));
    }

    public static boolean matches(char[] password, String hash) {
        return BCrypt.verifyer(VERSION, LongPasswordStrategies.hashSha512(VERSION))
                .verify(normalized(password), hash.toCharArray())
                .verified;
    }

    /**
     * Checks the password against a dummy hash, so that rejecting an unknown user takes as long as {@link #matches}
     * takes for an existing user.
     */
    public static void checkDummyHash(char[] password) {
        var _ = matches(password, DUMMY_HASH);
    }

    /** Normalizes to Unicode NFC, because keyboards encode the same accented letter in different ways. */
    private static char[] normalized(char[] password) {
        return Normalizer.normalize(new String(password), Normalizer.Form.NFC).toCharArray();
    }
}
