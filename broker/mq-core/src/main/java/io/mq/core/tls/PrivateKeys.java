package io.mq.core.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/** Parses PEM private keys in the formats PKCS#8 (plain or encrypted), PKCS#1 (RSA) and SEC1 (elliptic curves). */
final class PrivateKeys {

    /** The key algorithms that TLS certificates use. */
    private static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA", "RSASSA-PSS");

    private static final byte[] VERSION_0 = Der.of(Der.INTEGER, new byte[1]).whole();

    /** The DER encoding of the RSA OID 1.2.840.113549.1.1.1, followed by its NULL parameter. */
    private static final byte[] RSA = {
        0x06, 0x09, 0x2a, (byte) 0x86, 0x48, (byte) 0x86, (byte) 0xf7, 0x0d, 0x01, 0x01, 0x01, 0x05, 0x00
    };

    /** The DER encoding of the EC OID 1.2.840.10045.2.1. The curve must be appended as its parameter. */
    private static final byte[] ELLIPTIC = {0x06, 0x07, 0x2a, (byte) 0x86, 0x48, (byte) 0xce, 0x3d, 0x02, 0x01};

    private static final String CONVERT_ADVICE = "convert it with 'openssl pkcs8 -topk8 -nocrypt -in OLD -out NEW'";

    private PrivateKeys() {}

    /** Thrown when a key cannot be loaded. Carries a remedy for the operator, and never contains key material. */
    static final class UnusableKeyException extends Exception {

        private final String remedy;

        UnusableKeyException(String complaint, String remedy, Exception cause) {
            super(complaint, cause);
            this.remedy = remedy;
        }

        String remedy() {
            return remedy;
        }
    }

    static boolean isKey(PemBlock block) {
        return block.label().endsWith("PRIVATE KEY");
    }

    /**
     * @param all all blocks of the file, one of which may specify the elliptic curve
     * @param password the password for an encrypted key
     */
    static PrivateKey of(PemBlock block, List<PemBlock> all, Optional<char[]> password) throws UnusableKeyException {
        if (block.headers().contains("ENCRYPTED")) {
            throw new UnusableKeyException(
                    "has a key that is encrypted in a legacy format",
                    "convert it with 'openssl pkcs8 -topk8 -in OLD -out NEW'",
                    null);
        }
        try {
            return switch (block.label()) {
                case "PRIVATE KEY" -> decode(block.contents());
                case "RSA PRIVATE KEY" -> decode(wrapInPkcs8(RSA, block.contents()));
                case "EC PRIVATE KEY" -> decode(wrapInPkcs8(elliptic(block, all), block.contents()));
                case "ENCRYPTED PRIVATE KEY" -> decode(decrypt(block.contents(), password));
                default ->
                    throw new UnusableKeyException(
                            "has a key of an unsupported type, " + block.label(), CONVERT_ADVICE, null);
            };
        } catch (IllegalArgumentException e) {
            throw new UnusableKeyException("has a damaged private key", "copy the file again", e);
        }
    }

    /** Wraps an algorithm-specific key in a PKCS#8 structure (RFC 5958). */
    private static byte[] wrapInPkcs8(byte[] algorithm, byte[] key) {
        return Der.of(
                        Der.SEQUENCE,
                        VERSION_0,
                        Der.of(Der.SEQUENCE, algorithm).whole(),
                        Der.of(Der.OCTET_STRING, key).whole())
                .whole();
    }

    /**
     * Builds the algorithm identifier of an EC key. The curve is specified in the key (RFC 5915), or in a separate
     * {@code EC PARAMETERS} block.
     */
    private static byte[] elliptic(PemBlock block, List<PemBlock> all) throws UnusableKeyException {
        Stream<byte[]> inKey = Der.allIn(block.contents()).stream()
                .flatMap(key -> Der.allIn(key.contents()).stream())
                .filter(part -> part.tag() == Der.CONTEXT_0)
                .map(Der::contents);
        Stream<byte[]> beside = all.stream()
                .filter(other -> other.label().equals("EC PARAMETERS"))
                .map(PemBlock::contents);
        byte[] curve = Stream.concat(inKey, beside)
                .findFirst()
                .orElseThrow(() -> new UnusableKeyException("has a key without a named curve", CONVERT_ADVICE, null));
        return Der.of(Der.SEQUENCE, ELLIPTIC, curve).contents();
    }

    private static byte[] decrypt(byte[] contents, Optional<char[]> password) throws UnusableKeyException {
        if (password.isEmpty()) {
            throw new UnusableKeyException(
                    "has an encrypted key, but no password file is set",
                    "specify a password file, or use an unencrypted key",
                    null);
        }
        try {
            EncryptedPrivateKeyInfo encrypted = new EncryptedPrivateKeyInfo(contents);
            // For PBES2, getAlgName() may return the generic name or an OID, which the JDK does not accept as a cipher
            // name. The parameters give the specific algorithm.
            String algorithm = encrypted.getAlgName().startsWith("PBES2")
                            || encrypted.getAlgName().startsWith("1.")
                    ? encrypted.getAlgParameters().toString()
                    : encrypted.getAlgName();
            Cipher cipher = Cipher.getInstance(algorithm);
            cipher.init(
                    Cipher.DECRYPT_MODE,
                    SecretKeyFactory.getInstance(algorithm).generateSecret(new PBEKeySpec(password.get())),
                    encrypted.getAlgParameters());
            return encrypted.getKeySpec(cipher).getEncoded();
        } catch (NoSuchAlgorithmException e) {
            throw new UnusableKeyException(
                    "has a key that is encrypted with an algorithm that Java does not support",
                    "convert it with 'openssl pkcs8 -topk8 -v2 aes-256-cbc -in OLD -out NEW'",
                    e);
        } catch (IOException | GeneralSecurityException e) {
            throw new UnusableKeyException(
                    "has a key that cannot be decrypted with the given password",
                    "specify a file with the correct password",
                    e);
        }
    }

    private static PrivateKey decode(byte[] encoded) throws UnusableKeyException {
        for (String algorithm : ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(encoded));
            } catch (InvalidKeySpecException e) {
                // Try the next algorithm.
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException(e);
            }
        }
        throw new UnusableKeyException(
                "has a private key that is damaged, or is neither an RSA nor an elliptic-curve key",
                "use a certificate with one of these key types",
                null);
    }
}
