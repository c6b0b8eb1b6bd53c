package io.mq.server.secure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.server.runtime.StartupFailedException;
import io.mq.server.secure.CertificateAuthorities.Purpose;
import io.mq.server.secure.CertificateAuthorities.Signed;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateAuthoritiesTest {

    private static final HostNames HOSTS = HostNames.of(List.of("localhost", "::1", "*.mq.example"));

    @TempDir
    private static Path directory;

    private static Path folder;
    private static Map<Purpose, Signed> first;
    private static Map<Purpose, Signed> second;
    private static Signed client;

    /** The tests share these certificates, because keytool takes a second or two for each. */
    @BeforeAll
    static void signTwice() throws Exception {
        folder = directory.resolve("authority");
        try (CertificateAuthorities created = CertificateAuthorities.create(folder)) {
            first = created.signNode(HOSTS, Files.createDirectory(directory.resolve("first")));
            created.keep();
        }
        // An editor on Windows saves the password like this.
        Path password = folder.resolve("password");
        Files.writeString(password, "\uFEFF" + Files.readString(password).strip() + "\r\n\r\n");
        try (CertificateAuthorities opened = CertificateAuthorities.open(folder)) {
            second = opened.signNode(HOSTS, Files.createDirectory(directory.resolve("second")));
            client = opened.signClient("orders", Files.createDirectory(directory.resolve("client")));
        }
    }

    private static X509Certificate certificate(String pem) throws CertificateException {
        return (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(pem.getBytes(StandardCharsets.US_ASCII)));
    }

    private static X509TrustManager trusting(Signed signed) throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setCertificateEntry("authority", certificate(signed.authority()));
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(store);
        return (X509TrustManager) factory.getTrustManagers()[0];
    }

    private static X509Certificate[] chain(Signed signed) throws CertificateException {
        return new X509Certificate[] {certificate(signed.identity())};
    }

    @Test
    void nodesWithTheSameCaTrustEachOther() throws Exception {
        Signed node = second.get(Purpose.NODES);

        trusting(first.get(Purpose.NODES)).checkServerTrusted(chain(node), "ECDHE_ECDSA");
        trusting(first.get(Purpose.NODES)).checkClientTrusted(chain(node), "ECDHE_ECDSA");
        trusting(first.get(Purpose.CLIENTS)).checkServerTrusted(chain(second.get(Purpose.CLIENTS)), "ECDHE_ECDSA");
    }

    @Test
    void clientCertificateIdentifiesUserButNotNodeOrServer() throws Exception {
        trusting(first.get(Purpose.CLIENTS)).checkClientTrusted(chain(client), "ECDHE_ECDSA");

        assertThat(chain(client)[0].getSubjectX500Principal().getName()).isEqualTo("CN=orders");
        assertThatThrownBy(() -> trusting(first.get(Purpose.NODES)).checkClientTrusted(chain(client), "ECDHE_ECDSA"))
                .isInstanceOf(CertificateException.class);
        assertThatThrownBy(() -> trusting(first.get(Purpose.CLIENTS)).checkServerTrusted(chain(client), "ECDHE_ECDSA"))
                .isInstanceOf(CertificateException.class);
    }

    @Test
    void serverCertificateCannotAuthenticateAsNodeOrClient() {
        assertThatThrownBy(() -> trusting(first.get(Purpose.NODES))
                        .checkClientTrusted(chain(first.get(Purpose.CLIENTS)), "ECDHE_ECDSA"))
                .isInstanceOf(CertificateException.class);
        assertThatThrownBy(() -> trusting(first.get(Purpose.CLIENTS))
                        .checkClientTrusted(chain(first.get(Purpose.CLIENTS)), "ECDHE_ECDSA"))
                .isInstanceOf(CertificateException.class);
    }

    @Test
    void caFilesAreAccessibleOnlyToTheirOwner() throws Exception {
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.toList()) {
                assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                        .isEqualTo("rw-------");
            }
        }
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(folder)))
                .isEqualTo("rwx------");
    }

    @Test
    void caCertificateIsPublicAndKeysArePrivate(@TempDir Path path) throws Exception {
        Path publicUnderUmask = Files.createFile(
                path.resolve("public"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r--r--")));
        SecurityFolder security = new SecurityFolder(path);

        security.put(first);

        assertThat(security.ca()).content().doesNotContain("PRIVATE KEY");
        assertThat(Files.getPosixFilePermissions(security.ca()))
                .isEqualTo(Files.getPosixFilePermissions(publicUnderUmask));
        for (String key : List.of("server.pem", "node.pem")) {
            assertThat(Files.getPosixFilePermissions(path.resolve(key)))
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        }
    }

    @Test
    void hostsAreReadBackFromExistingCertificate() throws Exception {
        SecurityFolder security = new SecurityFolder(Files.createDirectory(directory.resolve("security")));
        security.put(first);

        assertThat(security.hosts()).isEqualTo(HOSTS);
    }

    @Test
    void directoryWithoutCasIsReported() {
        assertThatThrownBy(() -> CertificateAuthorities.open(directory))
                .isInstanceOf(StartupFailedException.class)
                .hasMessageContaining("%s has no certificate authorities", directory);
    }
}
