package io.mq.core.access;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.BCrypt.Version;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;

/** Creates hashes like {@link Passwords}, but at bcrypt's lowest cost, which is 64 times faster. */
public final class TestPasswords {

    private TestPasswords() {}

    public static String hash(String password) {
        return BCrypt.with(Version.VERSION_2B, LongPasswordStrategies.hashSha512(Version.VERSION_2B))
                .hashToString(BCrypt.MIN_COST, password.toCharArray());
    }
}
