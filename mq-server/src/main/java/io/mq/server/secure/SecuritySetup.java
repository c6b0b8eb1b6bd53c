package io.mq.server.secure;

import io.mq.cli.shell.PrivateFiles;
import io.mq.server.runtime.CoreClasses;
import io.mq.server.runtime.FileOwner;
import io.mq.server.runtime.RuntimeDirectory;
import io.mq.server.runtime.StartupFailedException;
import io.mq.server.runtime.StartupReport;
import io.mq.server.secure.CertificateAuthorities.Purpose;
import io.mq.server.secure.CertificateAuthorities.Signed;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Implements {@code mq secure}: the initial setup, certificate renewal, and new administrators and client certificates.
 * A failed or interrupted setup leaves the data directory unsecured, as it was before.
 */
final class SecuritySetup {

    private static final String STOPPED_NODE = "io.mq.core.broker.StoppedNode";
    private static final String PASSWORDS = "io.mq.core.access.Passwords";
    private static final String SCRAM_VERIFIER = "io.mq.core.access.ScramVerifier";

    private final CoreClasses core;
    private final Path dataDirectory;
    private final SecurityFolder folder;
    private final FileOwner owner;

    /** The staging directory for new files. It may contain leftovers from an interrupted run. */
    private final Path stagingDirectory;

    /** @param dataDirectory an absolute path */
    SecuritySetup(CoreClasses core, Path dataDirectory) throws IOException {
        this.core = core;
        this.dataDirectory = dataDirectory;
        this.folder = SecurityFolder.of(dataDirectory);
        this.owner = FileOwner.of(dataDirectory);
        this.stagingDirectory = dataDirectory.resolve("security.new");
    }

    /**
     * The location of the CAs. If neither directory is given, the CAs are next to the data directory.
     *
     * @param existing the directory of CAs that an earlier run created
     * @param created the directory in which to create new CAs
     */
    record AuthorityFolders(Optional<Path> existing, Optional<Path> created) {}

    /**
     * @param furtherHosts certificate host names in addition to this machine's own names and addresses
     * @param user the name of the administrator to create; empty if the cluster already has one
     */
    SecureReport secure(AuthorityFolders authorityFolders, List<String> furtherHosts, Optional<String> user)
            throws IOException, InterruptedException, StartupFailedException {
        if (folder.exists()) {
            throw refused(
                    "%s is already secured; use --renew for new certificates or --new-administrator for another administrator. To start over, stop the node and delete %s"
                            .formatted(dataDirectory, folder.path()));
        }
        Files.createDirectories(dataDirectory.getParent());
        // Open the CAs before taking the lock, because locking creates the data directory if it is missing. In the
        // other order, a failure to open the CAs would leave a new, empty data directory behind.
        try (CertificateAuthorities authorities = authorityFolders.existing().isPresent()
                        ? CertificateAuthorities.open(
                                authorityFolders.existing().get())
                        : CertificateAuthorities.create(
                                authorityFolders.created().orElse(defaultAuthorityFolder()));
                Closeable _ = lock()) {
            SecureReport report = new SecureReport(
                    "%s is secured: from its next start, the node uses TLS and requires authentication."
                            .formatted(dataDirectory));
            HostNames hosts = HostNames.ofThisMachine().and(furtherHosts);
            Map<Purpose, Signed> certificates = signNode(authorities, hosts);
            SecurityFolder next = new SecurityFolder(PrivateFiles.createFolder(stagingDirectory));
            next.put(certificates);
            next.putSettings();
            if (user.isPresent()) {
                Administrator administrator = administrator(user.get(), false);
                next.put(administrator);
                report.administrator(administrator);
            }
            owner.chownWithFiles(stagingDirectory);
            authorities.keep();
            PrivateFiles.rename(stagingDirectory, folder.path());
            return addCertificates(report, hosts, certificates, authorities);
        } finally {
            PrivateFiles.deleteTree(stagingDirectory);
        }
    }

    /**
     * Replaces the node's certificates. A running node reloads them. The new certificates cover the previous hosts,
     * this machine's current names and addresses, and {@code furtherHosts}.
     */
    SecureReport renew(AuthorityFolders authorityFolders, List<String> furtherHosts)
            throws IOException, InterruptedException, StartupFailedException {
        requireSecured();
        try (CertificateAuthorities authorities = authorityFolders.created().isPresent()
                ? CertificateAuthorities.create(authorityFolders.created().get())
                : open(authorityFolders)) {
            HostNames hosts =
                    folder.hosts().and(HostNames.ofThisMachine().hosts()).and(furtherHosts);
            Map<Purpose, Signed> certificates = signNode(authorities, hosts);
            authorities.keep();
            folder.put(certificates);
            owner.chownWithFiles(folder.path());
            SecureReport report = new SecureReport(
                    "%s has new certificates, which a running node loads within seconds.".formatted(dataDirectory));
            return addCertificates(report, hosts, certificates, authorities);
        } finally {
            PrivateFiles.deleteTree(stagingDirectory);
        }
    }

    /** Writes a file from which the node creates an administrator at its next start. */
    SecureReport addAdministrator(String user, boolean revokesTokens) throws IOException, StartupFailedException {
        requireSecured();
        try (Closeable _ = lock()) {
            Administrator administrator = administrator(user, revokesTokens);
            folder.put(administrator);
            owner.chownWithFiles(folder.path());
            return new SecureReport("%s will have this administrator after its next start.".formatted(dataDirectory))
                    .administrator(administrator)
                    .ca(folder.ca())
                    .tokens(administrator.name(), revokesTokens);
        }
    }

    /** Issues a client certificate for a user. This needs only the CAs, not the node. */
    SecureReport addClient(AuthorityFolders authorityFolders, String user, Path file)
            throws IOException, InterruptedException, StartupFailedException {
        if (Files.exists(file)) {
            throw refused("%s already exists; delete it, or run this command in another directory".formatted(file));
        }
        Path beside = file.resolveSibling(file.getFileName() + ".making");
        try (CertificateAuthorities authorities = open(authorityFolders)) {
            Signed signed = authorities.signClient(user, PrivateFiles.createFolder(beside));
            PrivateFiles.write(file, signed.identity());
            return new SecureReport(
                            "Anyone who has this file can authenticate as %s to the nodes that trust this certificate authority."
                                    .formatted(user))
                    .user(user)
                    .certificate(file)
                    .end(signed.end());
        } finally {
            PrivateFiles.deleteTree(beside);
        }
    }

    private void requireSecured() throws StartupFailedException {
        if (!folder.exists()) {
            throw refused("%s is not secured; run 'mq secure' without this option first".formatted(dataDirectory));
        }
    }

    private static StartupFailedException refused(String text) {
        return new StartupFailedException(StartupFailedException.BAD_OPTION, text);
    }

    private Path defaultAuthorityFolder() {
        return dataDirectory.resolveSibling(dataDirectory.getFileName() + "-authority");
    }

    private CertificateAuthorities open(AuthorityFolders folders) throws StartupFailedException {
        Path usual = defaultAuthorityFolder();
        if (folders.existing().isEmpty() && !Files.exists(usual)) {
            throw refused(
                    "%s does not exist; set --authority to the directory of the certificate authority. If it is lost, create a new one with --renew --new-authority DIR, which all nodes and clients must then trust"
                            .formatted(usual));
        }
        return CertificateAuthorities.open(folders.existing().orElse(usual));
    }

    private Map<Purpose, Signed> signNode(CertificateAuthorities authorities, HostNames hosts)
            throws IOException, InterruptedException, StartupFailedException {
        return authorities.signNode(hosts, PrivateFiles.createFolder(stagingDirectory));
    }

    private SecureReport addCertificates(
            SecureReport report,
            HostNames hosts,
            Map<Purpose, Signed> certificates,
            CertificateAuthorities authorities) {
        report.ca(folder.ca())
                .hosts(hosts)
                .end(certificates.get(Purpose.CLIENTS).end());
        authorities.created().ifPresent(report::newAuthority);
        return report;
    }

    private Administrator administrator(String user, boolean revokesTokens) throws StartupFailedException {
        String password = Administrator.newPassword();
        return new Administrator(
                user,
                password,
                (String) core.call(PASSWORDS, "hash", password.toCharArray()),
                (String) core.call(SCRAM_VERIFIER, "hash", password.toCharArray()),
                revokesTokens);
    }

    /** Locks the data directory against both a running node and a node that is still starting. */
    private Closeable lock() throws IOException, StartupFailedException {
        Closeable data = (Closeable) core.call(STOPPED_NODE, "lock", dataDirectory.toString());
        StartupReport.requireNoFailure();
        try {
            Closeable runtime = RuntimeDirectory.lock(dataDirectory);
            owner.chown(Stream.of("", "lock", "node.properties", "runtime", "runtime/lock")
                    .map(dataDirectory::resolve)
                    .toList());
            return () -> {
                runtime.close();
                data.close();
            };
        } catch (IOException | StartupFailedException e) {
            data.close();
            throw e;
        }
    }
}
