package io.mq.core.encryption;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class XaesGcmTest {

    private static final byte[] CONTEXT = "context".getBytes(US_ASCII);
    private static final byte[] CONTENT = "content".getBytes(US_ASCII);

    private static XaesGcm cipher(int keyByte, RandomGenerator random) {
        byte[] key = new byte[XaesGcm.KEY_BYTES];
        Arrays.fill(key, (byte) keyByte);
        return new XaesGcm(key, random);
    }

    /** Always generates the same nonce. */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared with equals().
    private record Repeated(byte[] nonce) implements RandomGenerator {

        @Override
        public long nextLong() {
            throw new AssertionError("only bytes are wanted");
        }

        @Override
        public void nextBytes(byte[] bytes) {
            System.arraycopy(nonce, 0, bytes, 0, bytes.length);
        }
    }

    /** Uses both test vectors of the specification, which together cover both branches of the subkey derivation. */
    @ParameterizedTest
    @CsvSource({
        "1, '', ce546ef63c9cc60765923609b33a9a1974e96e52daf2fcf7075e2271",
        "3, c2sp.org/XAES-256-GCM, 986ec1832593df5443a179437fd083bf3fdb41abd740a21f71eb769d"
    })
    void matchesPublishedTestVectors(int keyByte, String context, String encrypted) throws GeneralSecurityException {
        byte[] nonce = "ABCDEFGHIJKLMNOPQRSTUVWX".getBytes(US_ASCII);
        XaesGcm cipher = cipher(keyByte, new Repeated(nonce));
        byte[] found = cipher.encrypt(context.getBytes(US_ASCII), "XAES-256-GCM".getBytes(US_ASCII));
        assertThat(Arrays.copyOf(found, nonce.length)).isEqualTo(nonce);
        assertThat(HexFormat.of().formatHex(found, nonce.length, found.length)).isEqualTo(encrypted);
        assertThat(cipher.decrypt(context.getBytes(US_ASCII), found)).asString().isEqualTo("XAES-256-GCM");
    }

    @Test
    void decryptionFailsIfCiphertextContextOrKeyDiffers() throws GeneralSecurityException {
        XaesGcm cipher = cipher(1, new SecureRandom());
        byte[] encrypted = cipher.encrypt(CONTEXT, CONTENT);
        assertThat(cipher.decrypt(CONTEXT, encrypted)).isEqualTo(CONTENT);
        for (int bit = 0; bit < encrypted.length * Byte.SIZE; bit++) {
            byte[] changed = encrypted.clone();
            changed[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
            assertDecryptionFails(cipher, CONTEXT, changed);
        }
        assertDecryptionFails(cipher, CONTENT, encrypted);
        assertDecryptionFails(cipher(2, new SecureRandom()), CONTEXT, encrypted);
        assertDecryptionFails(cipher, CONTEXT, Arrays.copyOf(encrypted, encrypted.length - 1));
        assertDecryptionFails(cipher, CONTEXT, new byte[3]);
    }

    private static void assertDecryptionFails(XaesGcm cipher, byte[] context, byte[] encrypted) {
        assertThatExceptionOfType(GeneralSecurityException.class).isThrownBy(() -> cipher.decrypt(context, encrypted));
    }

    @Test
    void noncesAreUnique() {
        XaesGcm cipher = cipher(1, new SecureRandom());
        Set<String> nonces = new HashSet<>();
        for (int i = 0; i < 10_000; i++) {
            byte[] encrypted = cipher.encrypt(CONTEXT, CONTENT);
            assertThat(nonces.add(HexFormat.of().formatHex(encrypted, 0, XaesGcm.NONCE_BYTES)))
                    .as("nonce %d is new", i)
                    .isTrue();
        }
    }
}
