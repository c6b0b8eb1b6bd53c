package io.mq.ejb.s3;

import io.mq.core.error.StartupReport;
import io.mq.core.objectstore.ObjectStoreException;
import io.mq.core.objectstore.S3Config;
import io.mq.core.objectstore.S3Config.Keys;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.List;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.TlsKeyManagersProvider;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.sts.StsClient;

/**
 * Creates the SDK's client on first use, and holds the current keys. Every option that the SDK would look up in profile
 * files or instance metadata is set explicitly, so that a node contacts only the configured endpoints.
 */
final class S3Connection implements Closeable {

    /** Enough for a brief fault. {@link Retries} covers longer ones. */
    private static final int ATTEMPTS_MAX = 3;

    /** More than the threads that use the store, so that no request waits for a connection. */
    private static final int CONNECTIONS_MAX = 64;

    private final S3Config config;
    private volatile Keys keys;

    /** Null until the first use, and if the keys come from mq's settings. */
    private volatile RoleCredentials role;

    /** Guarded by {@code this}, like the fields below. Null until the first use. */
    private S3Client client;

    private SdkHttpClient http;
    private boolean isClosed;

    /** Null unless a web identity is in use. */
    private StsClient sts;

    S3Connection(S3Config config) {
        this.config = config;
        this.keys = config.credentials() instanceof Keys fixed ? fixed : Keys.NONE;
    }

    S3Client client() throws ObjectStoreException {
        S3Client opened = open();
        // This is outside the lock, so that close() does not wait for a server that issues keys.
        if (role != null) {
            keys = role.resolve();
        } else if (config.credentials() instanceof S3Config.KeyFile file) {
            keys = CredentialsFile.read(file.path());
        }
        return opened;
    }

    private synchronized S3Client open() throws ObjectStoreException {
        if (isClosed) {
            throw new ObjectStoreException("the store is closed because the node is stopping; retry after the restart");
        }
        if (http == null) {
            http = new WriteTimeoutClient(newHttpClient(), config.timeout());
        }
        if (client == null) {
            ignoreProfiles();
            openRole();
            client = newClient();
        }
        return client;
    }

    private static void ignoreProfiles() throws ObjectStoreException {
        if (StartupReport.hasLauncher()) {
            // The SDK parses ~/.aws even if the client has its own profile file. Only these properties prevent that.
            System.setProperty("aws.configFile", "/dev/null");
            System.setProperty("aws.sharedCredentialsFile", "/dev/null");
        }
        try {
            ProfileFile.defaultProfileFile();
        } catch (RuntimeException e) {
            throw new ObjectStoreException(
                    "the AWS SDK cannot parse the server's AWS profiles (%s); correct or remove the files in ~/.aws"
                            .formatted(e.getMessage()));
        }
    }

    private void openRole() {
        if (config.credentials() instanceof S3Config.WebIdentity identity) {
            sts = configure(StsClient.builder().httpClient(http), identity.stsEndpoint())
                    .credentialsProvider(AnonymousCredentialsProvider.create())
                    .build();
            role = new RoleCredentials(sts);
        } else if (config.credentials() instanceof S3Config.Container) {
            role = new RoleCredentials();
        }
    }

    private S3Client newClient() {
        return configure(S3Client.builder().httpClient(http), config.endpoint())
                .forcePathStyle(config.isPathStyle())
                .credentialsProvider(this::credentials)
                // Many S3-compatible servers reject the SDK's default checksums. Uploads have Content-MD5 instead.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .build();
    }

    private <B extends AwsClientBuilder<B, ?>> B configure(B builder, URI endpoint) {
        ProfileFile noProfiles = ProfileFile.aggregator().build();
        return builder.endpointOverride(endpoint)
                .region(Region.of(config.region()))
                // The mode "auto", which an environment variable can select, queries instance metadata.
                .defaultsMode(DefaultsMode.STANDARD)
                .dualstackEnabled(false)
                .fipsEnabled(false)
                .overrideConfiguration(options -> options.defaultProfileFile(noProfiles)
                        .retryStrategy(AwsRetryStrategy.standardRetryStrategy().toBuilder()
                                .maxAttempts(ATTEMPTS_MAX)
                                .build()));
    }

    private AwsCredentials credentials() {
        Keys current = keys;
        return current.sessionToken().isEmpty()
                ? AwsBasicCredentials.create(current.accessKey(), current.secretKey())
                : AwsSessionCredentials.create(current.accessKey(), current.secretKey(), current.sessionToken());
    }

    private SdkHttpClient newHttpClient() throws ObjectStoreException {
        TrustManager[] trust = trustManagers();
        return Apache5HttpClient.builder()
                .connectionTimeout(config.timeout())
                .connectionAcquisitionTimeout(config.timeout())
                .socketTimeout(config.timeout())
                .maxConnections(CONNECTIONS_MAX)
                .tlsKeyManagersProvider(TlsKeyManagersProvider.noneProvider())
                .proxyConfiguration(ProxyConfiguration.builder()
                        .useEnvironmentVariableValues(false)
                        .build())
                .tlsTrustManagersProvider(() -> trust)
                .build();
    }

    private TrustManager[] trustManagers() throws ObjectStoreException {
        // Payara replaces the default truststore with its own, but a node and offline commands must trust the same CAs.
        Path file = config.caFile().orElse(Path.of(System.getProperty("java.home"), "lib", "security", "cacerts"));
        try {
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(
                    config.caFile().isPresent() ? readPem(file) : KeyStore.getInstance(file.toFile(), (char[]) null));
            return factory.getTrustManagers();
        } catch (IOException | GeneralSecurityException e) {
            throw new ObjectStoreException(
                    "cannot read the CA certificates in %s (%s); set mq.store.ca-file to a PEM file"
                            .formatted(file, e));
        }
    }

    private static KeyStore readPem(Path file) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        try (InputStream in = Files.newInputStream(file)) {
            for (Certificate certificate :
                    CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                store.setCertificateEntry("authority-" + store.size(), certificate);
            }
        }
        if (store.size() == 0) {
            throw new CertificateException("no certificate found");
        }
        return store;
    }

    /** Removes the keys from an error message, because some servers quote the request. */
    String redact(String text) {
        Keys current = keys;
        String redacted = text;
        for (String secret : List.of(current.sessionToken(), current.secretKey(), current.accessKey())) {
            redacted = secret.isEmpty() ? redacted : redacted.replace(secret, "(hidden)");
        }
        return redacted;
    }

    /** Also ends the requests in progress. */
    @Override
    public synchronized void close() {
        isClosed = true;
        if (http != null) {
            http.close();
        }
        if (sts != null) {
            sts.close();
        }
        if (client != null) {
            client.close();
        }
    }
}
