package io.mq.core.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.config.Configuration;
import io.mq.core.config.SocketAddresses.HostAndPort;
import io.mq.core.tls.LiveCertificates.Contents;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A CA for node certificates, with one certificate for nodes on the loopback interface. */
public final class TestAuthority {

    private static final String PASSWORD = "of-no-worth";

    private final Path directory;

    private TestAuthority(Path directory) {
        this.directory = directory;
    }

    public static TestAuthority create(Path directory) throws Exception {
        // openssl needs a tenth of keytool's time.
        OpenSsl files = OpenSsl.in(directory);
        files.authority("authority");
        files.certificate(
                "node",
                "authority",
                "ec -pkeyopt ec_paramgen_curve:P-256",
                "subjectAltName=IP:127.0.0.1,DNS:localhost");
        files.run(
                "pkcs12 -export -name node -in node.pem -inkey node.key -certfile authority.pem -out node.p12 -passout pass:"
                        + PASSWORD);
        TestAuthority authority = new TestAuthority(directory);
        authority.writeTruststoreAndPassword(authority.load("node.p12"));
        return authority;
    }

    /** @param extension an extension of the node's certificate, in keytool syntax */
    static TestAuthority createWithKeytool(Path directory, String extension) throws Exception {
        Files.createDirectories(directory);
        TestAuthority authority = new TestAuthority(directory);
        authority.generate("authority", "-ext", "bc:c");
        authority.generate("node", "-signer", "authority", "-ext", extension);
        KeyStore all = authority.load("all.p12");
        authority.writeTruststoreAndPassword(all);
        all.deleteEntry("authority");
        store(all, authority.file("node.p12"));
        return authority;
    }

    Path file(String name) {
        return directory.resolve(name);
    }

    private void generate(String alias, String... more) throws Exception {
        keytool(file("all.p12"), alias, more);
    }

    /** Adds a key with a certificate that is valid for two days, unless the extra arguments override that. */
    static void keytool(Path keystore, String alias, String... more) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-J-XX:TieredStopAtLevel=1",
                "-J-XX:+UseSerialGC",
                // Use one iteration of password hashing, because the default of 10,000 takes most of keytool's time.
                "-J-Dkeystore.pkcs12.keyPbeIterationCount=1",
                "-J-Dkeystore.pkcs12.certPbeIterationCount=1",
                "-J-Dkeystore.pkcs12.macIterationCount=1",
                "-genkeypair",
                "-alias",
                alias,
                "-keyalg",
                "EC",
                "-dname",
                "CN=" + alias,
                "-keystore",
                keystore.toString(),
                "-storepass",
                PASSWORD));
        command.addAll(List.of(more));
        if (!command.contains("-validity")) {
            command.addAll(List.of("-validity", "2"));
        }
        Process keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(keytool.waitFor()).as(output).isZero();
    }

    private KeyStore load(String name) throws IOException, GeneralSecurityException {
        return KeyStore.getInstance(file(name).toFile(), PASSWORD.toCharArray());
    }

    private void writeTruststoreAndPassword(KeyStore keys) throws IOException, GeneralSecurityException {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        trusted.setCertificateEntry("authority", keys.getCertificateChain("node")[1]);
        store(trusted, file("trusted.p12"));
        Files.writeString(file("password"), PASSWORD + "\n");
    }

    private static void store(KeyStore store, Path path) throws IOException, GeneralSecurityException {
        try (OutputStream out = Files.newOutputStream(path)) {
            store.store(out, PASSWORD.toCharArray());
        }
    }

    /** Replaces this CA's files with those of another CA. */
    public void replaceBy(TestAuthority other) throws IOException {
        for (String name : List.of("node.p12", "trusted.p12")) {
            Files.copy(other.file(name), file(name), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    /** Returns the settings of a node that has a certificate from this CA. */
    Map<String, String> settings() {
        return new HashMap<>(Map.of(
                "mq.cluster.tls.keystore", file("node.p12").toString(),
                "mq.cluster.tls.keystore-password-file", file("password").toString(),
                "mq.cluster.tls.truststore", file("trusted.p12").toString()));
    }

    public Optional<LiveCertificates> certificates() {
        return certificates(settings());
    }

    /** Returns the certificates of a node at the given stage of a migration to TLS. */
    public Optional<LiveCertificates> certificatesAt(String stage) {
        Map<String, String> settings = new HashMap<>(settings());
        settings.put("mq.cluster.tls.stage", stage);
        return certificates(settings);
    }

    /**
     * Returns the certificates of a peer outside the cluster. The peer trusts the same CAs as {@code node}, but its own
     * certificate comes from this CA.
     */
    public Optional<LiveCertificates> certificatesOfStranger(LiveCertificates node) {
        return certificates()
                .map(own -> new LiveCertificates(
                        "a stranger's",
                        () -> Optional.of(new Contents(
                                own.contents().identity(), node.contents().authorities())),
                        InstantSource.system()));
    }

    static Optional<LiveCertificates> certificates(Map<String, String> settings) {
        return certificates(settings, "127.0.0.1");
    }

    static Optional<LiveCertificates> certificates(Map<String, String> settings, String host) {
        Configuration configuration =
                Configuration.read(settings.keySet(), key -> Optional.ofNullable(settings.get(key)));
        return NodeFiles.certificates(configuration, new HostAndPort(host, 7800));
    }
}
