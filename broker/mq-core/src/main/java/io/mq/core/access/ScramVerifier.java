package io.mq.core.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks SCRAM proofs of one password.
 *
 * @param text the stored form: the iteration count, the salt, and the stored key and server key for SHA-256 and then for
 *     SHA-512. Colons separate them, and bytes are in Base64
 */
public record ScramVerifier(String text) {

    /** Kafka's default. A client repeats this work for each connection, often on its network thread. */
    private static final int ITERATIONS = 4096;

    private static final int SALT_BYTES = 18;

    /**
     * Returns the stored form of a new verifier. The password is not normalized, because Kafka's clients derive their
     * keys from its exact UTF-8 bytes, without SASLprep.
     */
    public static String hash(char[] password) {
        byte[] salt = new byte[SALT_BYTES];
        new SecureRandom().nextBytes(salt);
        return hash(password, salt);
    }

    static String hash(char[] password, byte[] salt) {
        return format(salt, variant -> variant.derive(password, salt, ITERATIONS));
    }

    /** Returns a verifier that accepts no proof. Without the secret, its salt cannot be told from a real one. */
    public static ScramVerifier decoy(Secret secret, String user) {
        byte[] salt = Arrays.copyOf(Scram.SHA_256.hmac(secret.value().getBytes(UTF_8), user), SALT_BYTES);
        // No digest equals these keys, because they are too short.
        return new ScramVerifier(format(salt, variant -> new Scram.Keys(salt, salt)));
    }

    private static String format(byte[] salt, Function<Scram, Scram.Keys> derive) {
        Scram.Keys sha256 = derive.apply(Scram.SHA_256);
        Scram.Keys sha512 = derive.apply(Scram.SHA_512);
        return Stream.of(salt, sha256.storedKey(), sha256.serverKey(), sha512.storedKey(), sha512.serverKey())
                .map(Base64.getEncoder()::encodeToString)
                .collect(Collectors.joining(":", ITERATIONS + ":", ""));
    }

    public int iterations() {
        return Integer.parseInt(part(0));
    }

    /** Returns the salt in Base64. */
    public String salt() {
        return part(1);
    }

    /** Returns the server's signature, or empty if the client's proof is wrong. */
    public Optional<byte[]> verify(Scram variant, String authMessage, byte[] proof) {
        int first = switch (variant) {
            case SHA_256 -> 2;
            case SHA_512 -> 4;
        };
        Base64.Decoder base64 = Base64.getDecoder();
        Scram.Keys keys = new Scram.Keys(base64.decode(part(first)), base64.decode(part(first + 1)));
        return variant.verify(keys, authMessage, proof);
    }

    private String part(int index) {
        return text.split(":", -1)[index];
    }

    /** Omits the keys, which must not appear in logs. */
    @Override
    public String toString() {
        return "SCRAM verifier";
    }
}
