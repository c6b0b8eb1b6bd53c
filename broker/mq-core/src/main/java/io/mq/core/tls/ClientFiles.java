package io.mq.core.tls;

import io.mq.core.config.ClusterSettings;
import io.mq.core.config.Configuration;
import io.mq.core.config.TlsSettings;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.tls.LiveCertificates.Contents;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Loads the files for TLS with clients: the server certificate and the CAs that issue client certificates. */
final class ClientFiles {

    private ClientFiles() {}

    /**
     * Returns the client-facing certificates, or empty if TLS for clients is not configured.
     *
     * @param forNodes the certificates for TLS between nodes
     * @throws StartupException if other TLS settings are given without a certificate, or a file is invalid
     */
    static Optional<LiveCertificates> certificates(Configuration configuration, Optional<LiveCertificates> forNodes) {
        Optional<SettingFile> certificate = SettingFile.of(configuration, TlsSettings.CERTIFICATE);
        Optional<SettingFile> key = SettingFile.of(configuration, TlsSettings.KEY);
        Optional<SettingFile> password = SettingFile.of(configuration, TlsSettings.PASSWORD_FILE);
        Optional<SettingFile> authority = SettingFile.of(configuration, TlsSettings.CLIENT_AUTHORITY);
        List<SettingFile> given = Stream.of(certificate, key, password, authority)
                .flatMap(Optional::stream)
                .toList();
        if (given.isEmpty()) {
            return Optional.empty();
        }
        SettingFile certificateFile = certificate.orElseThrow(() -> new StartupException(
                StartupFailure.BAD_CONFIGURATION,
                "%s is set but %s is not; TLS for clients needs a certificate: set both, or neither to disable TLS"
                        .formatted(given.get(0).setting().key(), TlsSettings.CERTIFICATE.key())));
        return Optional.of(new LiveCertificates(
                TlsSettings.CERTIFICATE.key(),
                new WatchedFiles<>(given, () -> {
                    CertificateFile certificates = open(certificateFile, password);
                    return new Contents(
                            Identity.of(
                                    certificates,
                                    key.map(file -> open(file, password)).orElse(certificates)),
                            authority
                                    .map(file -> authorities(open(file, password), forNodes))
                                    .orElse(Authorities.NONE));
                }),
                InstantSource.system()));
    }

    private static CertificateFile open(SettingFile file, Optional<SettingFile> password) {
        return CertificateFile.open(file, password, TlsSettings.PASSWORD_FILE.key());
    }

    /**
     * Loads the CAs for client certificates, and rejects any CA that is also trusted for node certificates. A client
     * with a certificate from such a CA would count as a node, and nodes have all permissions.
     */
    private static Authorities authorities(CertificateFile file, Optional<LiveCertificates> forNodes) {
        Authorities authorities = file.authorities();
        forNodes.flatMap(nodes -> authorities.firstTrustedBy(nodes.contents().authorities()))
                .ifPresent(both -> {
                    throw file.file()
                            .bad(
                                    "contains the CA %s, which is also trusted for nodes (%s), so any client could impersonate a node"
                                            .formatted(
                                                    both.getSubjectX500Principal(),
                                                    ClusterSettings.TLS_TRUSTSTORE.key()),
                                    "issue client certificates from a different CA");
                });
        return authorities;
    }
}
