package io.mq.core.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.error.StartupException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.X509ExtendedKeyManager;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests loading the certificate files for TLS between nodes. An unusable file must fail the startup with an error that
 * names the setting, the file and the fix.
 */
@Tag("slow")
class NodeFilesTest {

    private static final String KEYSTORE = "mq.cluster.tls.keystore";
    private static final String KEYSTORE_PASSWORD = "mq.cluster.tls.keystore-password-file";
    private static final String TRUSTSTORE = "mq.cluster.tls.truststore";
    private static final String TRUSTSTORE_PASSWORD = "mq.cluster.tls.truststore-password-file";

    @TempDir
    private static Path directory;

    private static TestAuthority authority;
    private static TestAuthority other;

    @BeforeAll
    static void create() throws Exception {
        authority = TestAuthority.create(directory.resolve("one"));
        other = TestAuthority.createWithKeytool(directory.resolve("other"), "san=dns:*.mq.example");
    }

    private static void assertRefused(Map<String, String> settings, String... parts) {
        assertThatThrownBy(() -> TestAuthority.certificates(settings))
                .isInstanceOf(StartupException.class)
                .hasMessageContainingAll(parts)
                .hasMessageNotContaining("of-no-worth");
    }

    private static Map<String, String> with(String key, Path value) {
        Map<String, String> settings = authority.settings();
        settings.put(key, value.toString());
        return settings;
    }

    @Test
    void noCertificatesAreLoadedWithoutSettings() {
        assertThat(TestAuthority.certificates(Map.of())).isEmpty();
    }

    @Test
    void acceptsCertificateFromTrustedCa() {
        assertThat(authority.certificates()).isPresent();
        assertThat(TestAuthority.certificates(with(TRUSTSTORE_PASSWORD, authority.file("password"))))
                .isPresent();
        assertThat(TestAuthority.certificates(other.settings(), "mq-0.mq.example"))
                .isPresent();
    }

    @Test
    void rejectsIncompleteSettings() {
        for (String missing : new String[] {KEYSTORE, TRUSTSTORE}) {
            Map<String, String> settings = authority.settings();
            settings.remove(missing);
            assertRefused(settings, "is set but " + missing + " is not");
        }
        Map<String, String> closed = authority.settings();
        closed.remove(KEYSTORE_PASSWORD);
        assertRefused(closed, KEYSTORE, "needs a password", "with " + KEYSTORE_PASSWORD);
        Map<String, String> alone = new HashMap<>();
        alone.put(TRUSTSTORE_PASSWORD, authority.file("password").toString());
        assertRefused(alone, TRUSTSTORE_PASSWORD + " is set but " + KEYSTORE + " is not");
    }

    @Test
    void errorNamesMissingFile() {
        Path missing = directory.resolve("missing");
        for (String key : new String[] {KEYSTORE, KEYSTORE_PASSWORD, TRUSTSTORE, TRUSTSTORE_PASSWORD}) {
            assertRefused(with(key, missing), key + "=" + missing + " cannot be read (NoSuchFileException)");
        }
    }

    @Test
    void errorDoesNotRevealWrongPassword() throws Exception {
        Path wrong = Files.writeString(directory.resolve("wrong"), "surely-not-this");
        assertRefused(
                with(KEYSTORE_PASSWORD, wrong), KEYSTORE, "cannot be opened with the password in", wrong.toString());
        assertThatThrownBy(() -> TestAuthority.certificates(with(KEYSTORE_PASSWORD, wrong)))
                .hasMessageNotContaining("surely-not-this");
    }

    @Test
    void invalidKeystoreOrTruststoreIsRejectedWithCause() throws Exception {
        Path text = Files.writeString(directory.resolve("text"), "certificate");
        assertRefused(with(KEYSTORE, text), KEYSTORE + "=" + text, "is neither a PEM nor a PKCS12 file");
        assertRefused(with(KEYSTORE, authority.file("trusted.p12")), KEYSTORE, "holds 0 private keys");
        assertRefused(with(KEYSTORE, other.file("all.p12")), KEYSTORE, "holds 2 private keys");
        assertRefused(with(TRUSTSTORE, authority.file("node.p12")), TRUSTSTORE, "contains no trusted certificate");
    }

    @Test
    void rejectsOwnCertificateWithUntrustedCaOrWrongHost() {
        assertRefused(
                with(TRUSTSTORE, other.file("trusted.p12")),
                KEYSTORE,
                "has a certificate that",
                TRUSTSTORE,
                "does not trust");
        assertRefused(other.settings(), "has a certificate for [*.mq.example]", "at 127.0.0.1");
    }

    @Test
    void reloadOfInvalidFilesKeepsCurrentCertificates() throws Exception {
        TestAuthority mine = TestAuthority.create(directory.resolve("mine"));
        LiveCertificates certificates = mine.certificates().orElseThrow();
        X509Certificate[] before = certificates.trustManager().getAcceptedIssuers();
        byte[] good = Files.readAllBytes(mine.file("trusted.p12"));

        for (Path unusable : List.of(other.file("trusted.p12"), other.file("password"))) {
            Files.copy(unusable, mine.file("trusted.p12"), StandardCopyOption.REPLACE_EXISTING);
            certificates.refresh();
            assertThat(certificates.trustManager().getAcceptedIssuers()).isEqualTo(before);
        }
        Files.delete(mine.file("trusted.p12"));
        certificates.refresh();
        assertThat(certificates.trustManager().getAcceptedIssuers()).isEqualTo(before);
        Files.write(mine.file("trusted.p12"), good);

        mine.replaceBy(authority);
        certificates.refresh();

        assertThat(certificates.trustManager().getAcceptedIssuers())
                .isEqualTo(authority.certificates().orElseThrow().trustManager().getAcceptedIssuers());
        assertThat(certificates.expiresAt())
                .isEqualTo(authority.certificates().orElseThrow().expiresAt());
    }

    @Test
    void handshakeInProgressKeepsItsKeyAfterRenewal() {
        X509ExtendedKeyManager old = authority.certificates().orElseThrow().keyManager();
        RenewableKeyManager keys = new RenewableKeyManager(old);
        String begun = keys.chooseEngineServerAlias("EC", null, null);
        X509Certificate[] chain = keys.getCertificateChain(begun);

        keys.renew(TestAuthority.certificates(other.settings(), "mq-0.mq.example")
                .orElseThrow()
                .keyManager());

        assertThat(keys.getCertificateChain(begun)).isEqualTo(chain);
        assertThat(keys.getCertificateChain(keys.chooseEngineServerAlias("EC", null, null)))
                .isNotEqualTo(chain);
    }
}
