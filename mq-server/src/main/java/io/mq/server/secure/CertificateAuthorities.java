package io.mq.server.secure;

import io.mq.cli.shell.PrivateFiles;
import io.mq.server.runtime.StartupFailedException;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The two certificate authorities (CAs) that {@code mq secure} uses to issue certificates, stored in their own
 * directory. Clients and nodes need separate CAs, because any certificate from the node CA identifies its holder as a
 * node.
 *
 * <table>
 * <caption>Layout</caption>
 * <tr><td>{@code clients.p12}</td><td>the CA for client-facing server certificates and client certificates</td></tr>
 * <tr><td>{@code nodes.p12}</td><td>the CA for the certificates that nodes present to each other</td></tr>
 * <tr><td>{@code password}</td><td>the password of both keystores</td></tr>
 * </table>
 */
final class CertificateAuthorities implements Closeable {

    /** Selects the client CA or the node CA. */
    enum Purpose {
        CLIENTS("clients", "serverAuth"),
        NODES("nodes", "serverAuth,clientAuth");

        private final String name;
        private final String usage;

        Purpose(String name, String usage) {
            this.name = name;
            this.usage = usage;
        }

        private String store() {
            return name + ".p12";
        }
    }

    /**
     * An issued certificate with its private key.
     *
     * @param identity the certificate and the key, in PEM format
     * @param authority the certificate of the issuing CA, in PEM format
     */
    record Signed(String identity, String authority, Instant end) {}

    private static final String PASSWORD = "password";
    private static final int PASSWORD_BYTES = 16;
    private static final int NAME_BYTES = 4;

    private static final String AUTHORITY = "authority";
    private static final String SIGNED = "signed";

    private static final String AUTHORITY_DAYS = "3650";

    /** The validity period of a certificate. Some TLS clients reject a longer period. */
    private static final String CERTIFICATE_DAYS = "825";

    /** Certificates are backdated by a day to tolerate clock skew. */
    private static final String START = "-1d";

    private final Path folder;

    /**
     * The directory to which newly created CAs are moved from their temporary directory. Empty for CAs that already
     * existed.
     */
    private final Optional<Path> target;

    private CertificateAuthorities(Path folder, Optional<Path> target) {
        this.folder = folder;
        this.target = target;
    }

    /** Creates new CAs in a temporary directory. {@link #close} deletes them unless {@link #keep} was called. */
    static CertificateAuthorities create(Path target) throws IOException, InterruptedException, StartupFailedException {
        if (Files.exists(target)) {
            throw new StartupFailedException(
                    StartupFailedException.BAD_OPTION,
                    "%s already exists; use its certificate authorities with --authority %s, or create new ones elsewhere with --new-authority DIR"
                            .formatted(target, target));
        }
        CertificateAuthorities created = new CertificateAuthorities(createFolder(target), Optional.of(target));
        try {
            created.fill();
            return created;
        } catch (IOException | StartupFailedException | InterruptedException e) {
            created.close();
            throw e;
        }
    }

    private void fill() throws IOException, InterruptedException, StartupFailedException {
        PrivateFiles.write(folder.resolve(PASSWORD), randomHex(PASSWORD_BYTES));
        // A random suffix distinguishes these CAs from those created by other runs.
        String suffix = randomHex(NAME_BYTES);
        List<List<String>> runs = new ArrayList<>();
        for (Purpose purpose : Purpose.values()) {
            runs.add(keyPair(
                    folder.resolve(purpose.store()),
                    AUTHORITY,
                    "CN=mq %s %s".formatted(purpose.name, suffix),
                    AUTHORITY_DAYS,
                    List.of("-ext", "bc:c=ca:true,pathlen:0", "-ext", "ku:c=keyCertSign,cRLSign")));
        }
        Keytool.run(runs);
        for (Purpose purpose : Purpose.values()) {
            PrivateFiles.adopt(folder.resolve(purpose.store()));
        }
    }

    private static Path createFolder(Path target) throws IOException, StartupFailedException {
        try {
            return PrivateFiles.createFolder(target.resolveSibling(target.getFileName() + ".new"));
        } catch (AccessDeniedException | NoSuchFileException e) {
            throw new StartupFailedException(
                    StartupFailedException.DIRECTORY_UNUSABLE,
                    "this user cannot create %s for the certificate authorities; choose another directory with --new-authority"
                            .formatted(target));
        }
    }

    /** @throws StartupFailedException if the directory does not contain the CAs of an earlier run */
    static CertificateAuthorities open(Path folder) throws StartupFailedException {
        for (String file : List.of(PASSWORD, Purpose.CLIENTS.store(), Purpose.NODES.store())) {
            if (!Files.isReadable(folder.resolve(file))) {
                throw new StartupFailedException(
                        StartupFailedException.BAD_OPTION,
                        "%s cannot be read, so %s has no certificate authorities; set --authority to the directory that the first 'mq secure' printed"
                                .formatted(folder.resolve(file), folder));
            }
        }
        return new CertificateAuthorities(folder, Optional.empty());
    }

    private static String randomHex(int bytes) {
        byte[] random = new byte[bytes];
        new SecureRandom().nextBytes(random);
        return HexFormat.of().formatHex(random);
    }

    private List<String> keyPair(Path store, String alias, String name, String days, List<String> extraArguments) {
        List<String> arguments = new ArrayList<>(List.of("-genkeypair", "-alias", alias, "-dname", name));
        arguments.addAll(List.of("-keyalg", "EC", "-groupname", "secp256r1", "-startdate", START, "-validity", days));
        arguments.addAll(List.of("-storetype", "PKCS12", "-keystore", store.toString()));
        // Pass the password in a file, because process arguments are visible to all users of the machine.
        arguments.addAll(
                List.of("-storepass:file", store.resolveSibling(PASSWORD).toString()));
        arguments.addAll(extraArguments);
        return arguments;
    }

    /**
     * Issues a node's two certificates, one to present to clients and one to present to other nodes.
     *
     * @param scratchDirectory an empty private scratch directory, which can be deleted afterwards
     */
    Map<Purpose, Signed> signNode(HostNames hosts, Path scratchDirectory)
            throws IOException, InterruptedException, StartupFailedException {
        List<List<String>> runs = new ArrayList<>();
        for (Purpose purpose : Purpose.values()) {
            runs.add(signing(purpose, "node", List.of("eku=" + purpose.usage, hosts.extension()), scratchDirectory));
        }
        Keytool.run(runs);
        Map<Purpose, Signed> all = new EnumMap<>(Purpose.class);
        for (Purpose purpose : Purpose.values()) {
            all.put(purpose, read(scratchDirectory.resolve(purpose.store())));
        }
        return all;
    }

    /** Issues a client certificate with the user name as its common name. */
    Signed signClient(String user, Path scratchDirectory)
            throws IOException, InterruptedException, StartupFailedException {
        Keytool.run(List.of(signing(Purpose.CLIENTS, user, List.of("eku=clientAuth"), scratchDirectory)));
        return read(scratchDirectory.resolve(Purpose.CLIENTS.store()));
    }

    private List<String> signing(Purpose purpose, String name, List<String> extensions, Path scratchDirectory)
            throws IOException {
        // keytool writes the new key to the keystore that contains the signing CA, so work on a copy of that keystore.
        Path copy = Files.copy(folder.resolve(purpose.store()), scratchDirectory.resolve(purpose.store()));
        if (!Files.exists(copy.resolveSibling(PASSWORD))) {
            // keytool would take a byte order mark for a part of the password.
            PrivateFiles.write(copy.resolveSibling(PASSWORD), password());
        }
        List<String> extraArguments = new ArrayList<>(List.of("-signer", AUTHORITY, "-ext", "ku:c=digitalSignature"));
        extensions.forEach(extension -> extraArguments.addAll(List.of("-ext", extension)));
        return keyPair(copy, SIGNED, "CN=" + name, CERTIFICATE_DAYS, extraArguments);
    }

    private String password() throws IOException {
        return Files.readString(folder.resolve(PASSWORD)).replace("\uFEFF", "").strip();
    }

    private Signed read(Path store) throws IOException {
        char[] password = password().toCharArray();
        try (InputStream in = Files.newInputStream(store)) {
            KeyStore keys = KeyStore.getInstance("PKCS12");
            keys.load(in, password);
            Key key = keys.getKey(SIGNED, password);
            X509Certificate certificate = (X509Certificate) keys.getCertificate(SIGNED);
            X509Certificate authority = (X509Certificate) keys.getCertificate(AUTHORITY);
            authority.checkValidity();
            return new Signed(
                    pem("CERTIFICATE", certificate.getEncoded()) + pem("PRIVATE KEY", key.getEncoded()),
                    pem("CERTIFICATE", authority.getEncoded()),
                    certificate.getNotAfter().toInstant());
        } catch (GeneralSecurityException e) {
            throw new IOException(
                    "the certificate authorities in %s cannot sign: %s".formatted(folder, e.getMessage()), e);
        }
    }

    private static String pem(String label, byte[] content) {
        String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        return "-----BEGIN %1$s-----%n%2$s%n-----END %1$s-----%n".formatted(label, lines);
    }

    void keep() throws IOException {
        if (target.isPresent()) {
            PrivateFiles.rename(folder, target.get());
        }
    }

    /** Returns the directory of newly created CAs, or empty if existing CAs were opened. */
    Optional<Path> created() {
        return target;
    }

    @Override
    public void close() throws IOException {
        if (target.isPresent()) {
            PrivateFiles.deleteTree(folder);
        }
    }
}
