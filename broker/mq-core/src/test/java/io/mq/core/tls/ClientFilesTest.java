package io.mq.core.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.config.Configuration;
import io.mq.core.error.StartupException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests loading the certificate files for TLS with clients. Common PEM formats must be accepted. The error for an
 * unusable file must name the setting, the file, the cause and the fix.
 */
class ClientFilesTest {

    private static final String CERTIFICATE = "mq.tls.certificate";
    private static final String KEY = "mq.tls.key";
    private static final String PASSWORD = "mq.tls.password-file";
    private static final String AUTHORITY = "mq.tls.client-authority";

    private static final String ELLIPTIC = "ec -pkeyopt ec_paramgen_curve:P-256";

    @TempDir
    private static Path directory;

    private static OpenSsl openSsl;

    @BeforeAll
    static void create() throws Exception {
        openSsl = OpenSsl.in(directory);
        openSsl.authority("root");
        openSsl.certificate("between", "root", ELLIPTIC, "basicConstraints=CA:true", "keyUsage=keyCertSign");
        openSsl.certificate("server", "between", ELLIPTIC, "subjectAltName=DNS:localhost");
        openSsl.certificate("rsa", "root", "rsa:2048", "subjectAltName=DNS:localhost");
        openSsl.certificate("edwards", "root", "ed25519", "subjectAltName=DNS:localhost");
        openSsl.join("chain.pem", "server.pem", "between.pem", "root.pem");
        Files.writeString(openSsl.file("password"), "of-no-worth\n");
    }

    /** @param settings alternating setting keys and file names */
    private static LiveCertificates read(String... settings) {
        Map<String, String> values = new HashMap<>();
        for (int i = 0; i < settings.length; i += 2) {
            values.put(settings[i], openSsl.file(settings[i + 1]).toString());
        }
        Configuration configuration = Configuration.read(values.keySet(), key -> Optional.ofNullable(values.get(key)));
        return NodeTls.from(configuration, Optional.empty()).forClients().orElseThrow();
    }

    private static String[] chainSubjects(LiveCertificates certificates) {
        return certificates.contents().identity().chain().stream()
                .map(certificate -> certificate.getSubjectX500Principal().getName())
                .toArray(String[]::new);
    }

    private static void assertRefused(String[] settings, String... parts) {
        assertThatThrownBy(() -> read(settings))
                .isInstanceOf(StartupException.class)
                .hasMessageContainingAll(parts)
                .hasMessageNotContaining("of-no-worth");
    }

    private static String[] of(String... settings) {
        return settings;
    }

    @ParameterizedTest
    @CsvSource({
        "PKCS#8, server, pkcs8 -topk8 -nocrypt",
        "encrypted PKCS#8, server, pkcs8 -topk8 -passout file:password",
        "PKCS#8 as openssl 1.0 encrypts it, rsa, pkcs8 -topk8 -v1 PBE-SHA1-3DES -passout file:password",
        "SEC1, server, ec",
        "PKCS#1, rsa, rsa -traditional",
        "PKCS#8 of an Edwards curve, edwards, pkcs8 -topk8 -nocrypt",
    })
    void acceptsEachPrivateKeyFormat(String form, String name, String conversion) throws Exception {
        openSsl.run("%s -in %s.key -out key".formatted(conversion, name));

        assertThat(chainSubjects(read(CERTIFICATE, name + ".pem", KEY, "key", PASSWORD, "password")))
                .as(form)
                .containsExactly("CN=" + name);
    }

    @Test
    void passwordFileMayHaveAByteOrderMarkAndEmptyLines() throws Exception {
        openSsl.run("pkcs8 -topk8 -in server.key -out key -passout file:password");
        Files.writeString(openSsl.file("notepad"), "\uFEFFof-no-worth\r\n\r\n");

        assertThat(chainSubjects(read(CERTIFICATE, "server.pem", KEY, "key", PASSWORD, "notepad")))
                .containsExactly("CN=server");
    }

    @Test
    void acceptsEcParametersBlockBeforeKey() throws Exception {
        openSsl.run("ecparam -name prime256v1 -out curve");
        openSsl.run("ec -in server.key -no_public -out key");
        openSsl.join("curve-and-key", "curve", "key");

        assertThat(chainSubjects(read(CERTIFICATE, "server.pem", KEY, "curve-and-key")))
                .containsExactly("CN=server");
    }

    @Test
    void unorderedCertificatesAreSortedIntoChain() throws Exception {
        openSsl.join("mixed.pem", "root.pem", "server.key", "between.pem", "server.pem");

        assertThat(chainSubjects(read(CERTIFICATE, "mixed.pem"))).containsExactly("CN=server", "CN=between", "CN=root");
    }

    @Test
    void acceptsPemWithByteOrderMarkCrlfAndExtraTextUnlessItIsUtf16() throws Exception {
        String text = "\uFEFFBag Attributes\n    friendlyName: server\nCertificate:\n"
                + Files.readString(openSsl.file("chain.pem")) + "\n\n" + Files.readString(openSsl.file("server.key"));
        Files.writeString(openSsl.file("windows.pem"), text.replace("\n", "\r\n"));
        Files.writeString(openSsl.file("wide.pem"), text, Charset.forName("UTF-16LE"));

        assertThatThrownBy(() -> read(CERTIFICATE, "wide.pem")).hasMessageContaining("ASCII or UTF-8");
        assertThat(chainSubjects(read(CERTIFICATE, "windows.pem")))
                .containsExactly("CN=server", "CN=between", "CN=root");
    }

    @Test
    void unusableFileIsRejectedWithCauseAndFix() throws Exception {
        openSsl.join("gap.pem", "server.pem", "root.pem", "server.key");
        openSsl.join("two.pem", "server.pem", "server.key", "rsa.key");
        openSsl.run("pkcs8 -topk8 -in server.key -out closed.key -passout file:password");
        openSsl.run("rsa -traditional -aes128 -in rsa.key -out old.key -passout file:password");
        Files.writeString(openSsl.file("wrong"), "surely-not-this");
        String whole = Files.readString(openSsl.file("server.pem"));
        Files.writeString(openSsl.file("cut.pem"), whole.substring(0, whole.length() / 2));
        Files.writeString(openSsl.file("damaged.pem"), whole.replaceFirst("MII", "MIX"));

        assertRefused(of(AUTHORITY, "root.pem"), AUTHORITY + " is set but " + CERTIFICATE + " is not");
        assertRefused(of(CERTIFICATE, "server.pem"), CERTIFICATE, "server.pem holds 0 private keys");
        assertRefused(of(CERTIFICATE, "two.pem"), "holds 2 private keys");
        assertRefused(of(CERTIFICATE, "server.pem", KEY, "rsa.key"), CERTIFICATE, "no certificate for the private key");
        assertRefused(of(CERTIFICATE, "gap.pem"), "has the certificates of CN=server and CN=root", "CN=between");
        assertRefused(
                of(CERTIFICATE, "server.pem", KEY, "closed.key"), KEY, "encrypted key", "no password file is set");
        assertRefused(
                of(CERTIFICATE, "server.pem", KEY, "closed.key", PASSWORD, "wrong"),
                KEY,
                "cannot be decrypted with the given password");
        assertRefused(of(CERTIFICATE, "rsa.pem", KEY, "old.key", PASSWORD, "password"), KEY, "openssl pkcs8 -topk8");
        assertRefused(of(CERTIFICATE, "cut.pem", KEY, "server.key"), "cut.pem has a CERTIFICATE without its last line");
        assertRefused(of(CERTIFICATE, "damaged.pem", KEY, "server.key"), "damaged.pem has a damaged certificate");
        assertRefused(of(CERTIFICATE, "password"), "is not a PEM file", "with " + PASSWORD);
        assertRefused(of(CERTIFICATE, "absent"), "cannot be read (NoSuchFileException)");
        assertRefused(
                of(CERTIFICATE, "chain.pem", KEY, "server.key", AUTHORITY, "server.key"),
                AUTHORITY,
                "no trusted certificate");
    }

    @Test
    void acceptsPkcs12File() throws Exception {
        openSsl.run("pkcs12 -export -inkey server.key -in chain.pem -out server.p12 -passout file:password");

        assertThat(chainSubjects(read(CERTIFICATE, "server.p12", PASSWORD, "password")))
                .containsExactly("CN=server", "CN=between", "CN=root");
    }

    @Test
    void oldCertificateStaysInUseUntilBothCertificateAndKeyAreReplaced() throws Exception {
        copy("server.pem", "live.pem");
        copy("server.key", "live.key");
        LiveCertificates live = read(CERTIFICATE, "live.pem", KEY, "live.key");

        copy("rsa.pem", "live.pem");
        live.refresh();
        assertThat(chainSubjects(live)).containsExactly("CN=server");
        assertThat(live.problem())
                .hasValueSatisfying(text -> assertThat(text).contains("no certificate for the private key"));

        copy("rsa.key", "live.key");
        live.refresh();
        assertThat(chainSubjects(live)).containsExactly("CN=rsa");
        X509Certificate[] chain =
                live.keyManager().getCertificateChain(live.keyManager().chooseEngineServerAlias("RSA", null, null));
        assertThat(chain[0].getSubjectX500Principal().getName()).isEqualTo("CN=rsa");
        assertThat(live.problem()).isEmpty();
    }

    private static void copy(String from, String to) throws IOException {
        Files.copy(openSsl.file(from), openSsl.file(to), StandardCopyOption.REPLACE_EXISTING);
    }
}
