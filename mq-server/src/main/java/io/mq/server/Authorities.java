package io.mq.server;

import io.mq.cli.shell.PrivateFiles;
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
 * Two authorities in a folder of their own, and what they sign. They are never the same one: whoever has a certificate of
 * the nodes' authority is a node.
 *
 * <table>
 * <caption>Layout</caption>
 * <tr><td>{@code clients.p12}</td><td>signs what a node shows to clients</td></tr>
 * <tr><td>{@code nodes.p12}</td><td>signs what a node shows to other nodes</td></tr>
 * <tr><td>{@code password}</td><td>of both</td></tr>
 * </table>
 */
final class Authorities implements Closeable {

    /** Whom an authority signs for. */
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
     * A certificate with its key.
     *
     * @param identity both, as PEM
     * @param authority the certificate of who has signed it, as PEM
     */
    record Signed(String identity, String authority, Instant end) {}

    private static final String PASSWORD = "password";
    private static final int PASSWORD_BYTES = 16;
    private static final int NAME_BYTES = 4;

    private static final String AUTHORITY = "authority";
    private static final String SIGNED = "signed";

    private static final String AUTHORITY_DAYS = "3650";

    /** The most that all clients take; some refuse a certificate that is valid for longer. */
    private static final String CERTIFICATE_DAYS = "825";

    /** For clocks that are behind. */
    private static final String START = "-1d";

    private final Path folder;

    /** Where new ones are to be; empty for those that have been somewhere before. */
    private final Optional<Path> target;

    private Authorities(Path folder, Optional<Path> target) {
        this.folder = folder;
        this.target = target;
    }

    /** Makes new ones, which are gone after {@link #close} unless they are to be {@link #keep kept}. */
    static Authorities create(Path target) throws IOException, InterruptedException, StartupFailedException {
        if (Files.exists(target)) {
            throw new StartupFailedException(
                    StartupFailedException.BAD_OPTION,
                    "%s is there already; --authority %s takes the authorities in it, --new-authority DIR puts new ones elsewhere"
                            .formatted(target, target));
        }
        Authorities created = new Authorities(createFolder(target), Optional.of(target));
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
        // Tells these two from others of the same machine.
        String mark = randomHex(NAME_BYTES);
        List<List<String>> runs = new ArrayList<>();
        for (Purpose purpose : Purpose.values()) {
            runs.add(keyPair(
                    folder.resolve(purpose.store()),
                    AUTHORITY,
                    "CN=mq %s %s".formatted(purpose.name, mark),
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
                    "this user cannot create %s for the authorities; name another place by --new-authority"
                            .formatted(target));
        }
    }

    /** @throws StartupFailedException where a folder does not hold what an earlier run has made */
    static Authorities open(Path folder) throws StartupFailedException {
        for (String file : List.of(PASSWORD, Purpose.CLIENTS.store(), Purpose.NODES.store())) {
            if (!Files.isReadable(folder.resolve(file))) {
                throw new StartupFailedException(
                        StartupFailedException.BAD_OPTION,
                        "%s cannot be read, so %s has no authorities; give --authority the folder that the first 'mq secure' has named"
                                .formatted(folder.resolve(file), folder));
            }
        }
        return new Authorities(folder, Optional.empty());
    }

    private static String randomHex(int bytes) {
        byte[] random = new byte[bytes];
        new SecureRandom().nextBytes(random);
        return HexFormat.of().formatHex(random);
    }

    private List<String> keyPair(Path store, String alias, String name, String days, List<String> further) {
        List<String> arguments = new ArrayList<>(List.of("-genkeypair", "-alias", alias, "-dname", name));
        arguments.addAll(List.of("-keyalg", "EC", "-groupname", "secp256r1", "-startdate", START, "-validity", days));
        arguments.addAll(List.of("-storetype", "PKCS12", "-keystore", store.toString()));
        // Arguments of a process are seen by all users of the machine.
        arguments.addAll(List.of("-storepass:file", folder.resolve(PASSWORD).toString()));
        arguments.addAll(further);
        return arguments;
    }

    /**
     * Makes what a node shows to clients, and what it shows to other nodes.
     *
     * @param workshop an empty private folder; what is left in it is of no use
     */
    Map<Purpose, Signed> signNode(HostNames hosts, Path workshop)
            throws IOException, InterruptedException, StartupFailedException {
        List<List<String>> runs = new ArrayList<>();
        for (Purpose purpose : Purpose.values()) {
            runs.add(signing(purpose, "node", List.of("eku=" + purpose.usage, hosts.extension()), workshop));
        }
        Keytool.run(runs);
        Map<Purpose, Signed> all = new EnumMap<>(Purpose.class);
        for (Purpose purpose : Purpose.values()) {
            all.put(purpose, read(workshop.resolve(purpose.store())));
        }
        return all;
    }

    /** Makes what a client shows to nodes; the certificate is for the user's name. */
    Signed signClient(String user, Path workshop) throws IOException, InterruptedException, StartupFailedException {
        Keytool.run(List.of(signing(Purpose.CLIENTS, user, List.of("eku=clientAuth"), workshop)));
        return read(workshop.resolve(Purpose.CLIENTS.store()));
    }

    private List<String> signing(Purpose purpose, String name, List<String> extensions, Path workshop)
            throws IOException {
        // keytool signs for the store that the authority is in.
        Path copy = Files.copy(folder.resolve(purpose.store()), workshop.resolve(purpose.store()));
        List<String> further = new ArrayList<>(List.of("-signer", AUTHORITY, "-ext", "ku:c=digitalSignature"));
        extensions.forEach(extension -> further.addAll(List.of("-ext", extension)));
        return keyPair(copy, SIGNED, "CN=" + name, CERTIFICATE_DAYS, further);
    }

    private Signed read(Path store) throws IOException {
        char[] password = Files.readString(folder.resolve(PASSWORD)).strip().toCharArray();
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
            throw new IOException("the authorities in %s cannot sign: %s".formatted(folder, e.getMessage()), e);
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

    /** Where new ones are; empty for others. */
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
