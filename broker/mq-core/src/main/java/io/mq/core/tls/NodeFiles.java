package io.mq.core.tls;

import io.mq.core.config.ClusterSettings;
import io.mq.core.config.Configuration;
import io.mq.core.config.Setting;
import io.mq.core.config.SocketAddresses.HostAndPort;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.tls.LiveCertificates.Contents;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Loads the keystore and truststore for TLS between nodes, and checks that the other nodes would accept this node's
 * certificate.
 */
public final class NodeFiles {

    private static final Setting<Optional<Path>> KEYSTORE = ClusterSettings.TLS_KEYSTORE;
    private static final Setting<Optional<Path>> TRUSTSTORE = ClusterSettings.TLS_TRUSTSTORE;
    private static final Setting<Optional<Path>> PASSWORD = ClusterSettings.TLS_KEYSTORE_PASSWORD_FILE;
    private static final Setting<Optional<Path>> TRUSTSTORE_PASSWORD = ClusterSettings.TLS_TRUSTSTORE_PASSWORD_FILE;

    private NodeFiles() {}

    /**
     * Returns the node certificates, or empty if TLS between nodes is not configured.
     *
     * @param address this node's cluster address, whose host the certificate must name
     * @throws StartupException if the settings are incomplete or a file is invalid
     */
    public static Optional<LiveCertificates> certificates(Configuration configuration, HostAndPort address) {
        List<SettingFile> given = Stream.of(KEYSTORE, PASSWORD, TRUSTSTORE, TRUSTSTORE_PASSWORD)
                .flatMap(setting -> SettingFile.of(configuration, setting).stream())
                .toList();
        if (given.isEmpty()) {
            return Optional.empty();
        }
        SettingFile keystore = required(configuration, KEYSTORE, given);
        SettingFile truststore = required(configuration, TRUSTSTORE, given);
        Optional<SettingFile> password = SettingFile.of(configuration, PASSWORD);
        Optional<SettingFile> truststorePassword =
                SettingFile.of(configuration, TRUSTSTORE_PASSWORD).or(() -> password);
        return Optional.of(new LiveCertificates(
                KEYSTORE.key(),
                new WatchedFiles<>(
                        given,
                        () -> read(
                                CertificateFile.open(keystore, password, PASSWORD.key()),
                                CertificateFile.open(truststore, truststorePassword, TRUSTSTORE_PASSWORD.key()),
                                address.host())),
                InstantSource.system(),
                configuration.get(ClusterSettings.TLS_STAGE)));
    }

    private static SettingFile required(
            Configuration configuration, Setting<Optional<Path>> setting, List<SettingFile> given) {
        return SettingFile.of(configuration, setting)
                .orElseThrow(() -> new StartupException(
                        StartupFailure.BAD_CONFIGURATION,
                        "%s is set but %s is not; TLS between nodes needs both: set both, or neither to disable TLS"
                                .formatted(given.get(0).setting().key(), setting.key())));
    }

    private static Contents read(CertificateFile keystore, CertificateFile truststore, String host) {
        Identity identity = Identity.of(keystore, keystore);
        Authorities authorities = truststore.authorities();
        if (!CertificateNames.include(identity.chain().get(0), host)) {
            throw keystore.file()
                    .bad(
                            "has a certificate for %s, but the other nodes reach this one at %s"
                                    .formatted(
                                            CertificateNames.of(identity.chain().get(0)), host),
                            "issue a certificate with that host as a subject alternative name");
        }
        X509Certificate[] chain = identity.chain().toArray(X509Certificate[]::new);
        X509ExtendedTrustManager trustManager = authorities.trustManager();
        try {
            trustManager.checkServerTrusted(chain, "UNKNOWN");
            trustManager.checkClientTrusted(chain, "UNKNOWN");
        } catch (CertificateException e) {
            throw keystore.file()
                    .bad(
                            "has a certificate that %s does not trust (%s)".formatted(truststore, e.getMessage()),
                            "the other nodes would reject it too: use an unexpired certificate from that CA, valid for server and client authentication; if an intermediate CA signed it, append the intermediate certificate",
                            e);
        }
        return new Contents(identity, authorities);
    }
}
