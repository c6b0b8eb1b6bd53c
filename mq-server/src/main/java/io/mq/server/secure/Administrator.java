package io.mq.server.secure;

import java.security.SecureRandom;
import java.util.HexFormat;

/**
 * An administrator account that {@code mq secure} creates. The node receives only hashes of the password.
 *
 * @param password shown to the operator once, and never stored
 * @param scram the SCRAM verifier, which the node stores only if it has SCRAM enabled
 * @param revokesTokens whether the node deletes the API tokens of an existing user of this name
 */
record Administrator(String name, String password, String hash, String scram, boolean revokesTokens) {

    /** The password alphabet, without easily confused characters such as 0 and o. */
    private static final String LETTERS = "23456789abcdefghjkmnpqrstuvwxyz";

    /** The password length, which gives 118 bits of entropy. */
    private static final int PASSWORD_CHARS = 24;

    private static final int ID_BYTES = 16;

    static String newPassword() {
        return new SecureRandom()
                .ints(PASSWORD_CHARS, 0, LETTERS.length())
                .collect(StringBuilder::new, (text, i) -> text.append(LETTERS.charAt(i)), StringBuilder::append)
                .toString();
    }

    /**
     * Returns the contents of the file that the node reads at its next start. A random id lets the node recognize a
     * file that it has already applied.
     */
    String properties() {
        byte[] id = new byte[ID_BYTES];
        new SecureRandom().nextBytes(id);
        return "name=%s%nhash=%s%nscram=%s%nid=%s%nrevoke-tokens=%s%n"
                .formatted(name, hash, scram, HexFormat.of().formatHex(id), revokesTokens);
    }
}
