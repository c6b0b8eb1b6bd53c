package io.mq.client.internal.connection;

import io.grpc.ChannelCredentials;
import io.grpc.TlsChannelCredentials;
import io.mq.shaded.io.grpc.util.AdvancedTlsX509KeyManager;
import io.mq.shaded.io.grpc.util.AdvancedTlsX509TrustManager;
import io.mq.shaded.io.grpc.util.CertificateUtils;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;

/**
 * TLS credentials that are loaded from PEM files. After {@link #reload}, new connections use the reloaded
 * certificates.
 *
 * <p>Thread-safe.
 */
public final class TlsFiles {

    private static final Logger LOG = System.getLogger(TlsFiles.class.getName());

    private final Path authorities;
    private final Path chain;
    private final Path key;
    private final AdvancedTlsX509TrustManager trust;
    private final AdvancedTlsX509KeyManager keyManager = new AdvancedTlsX509KeyManager();

    private TlsFiles(Path authorities, Path chain, Path key) {
        this.authorities = authorities;
        this.chain = chain;
        this.key = key;
        try {
            trust = AdvancedTlsX509TrustManager.newBuilder().build();
        } catch (CertificateException e) {
            throw new IllegalStateException("this Java runtime does not support TLS", e);
        }
    }

    /**
     * Loads the files.
     *
     * @param authorities the trusted CA certificates, or null to use Java's default CAs
     * @param chain the client's certificate chain, or null for no client certificate
     * @param key the private key of the client certificate
     * @throws IllegalArgumentException if a file is unreadable or invalid. The message names the file.
     */
    public static TlsFiles read(Path authorities, Path chain, Path key) {
        TlsFiles files = new TlsFiles(authorities, chain, key);
        files.read();
        return files;
    }

    private void read() {
        if (authorities != null) {
            X509Certificate[] trusted = certificates(authorities);
            try {
                trust.updateTrustCredentials(trusted);
            } catch (IOException | GeneralSecurityException e) {
                throw new IllegalArgumentException(authorities + " has certificates that cannot be trusted", e);
            }
        }
        if (chain != null) {
            X509Certificate[] certificates = certificates(chain);
            PrivateKey privateKey = privateKey();
            if (!isKeyPair(certificates[0], privateKey)) {
                throw new IllegalArgumentException(
                        "the private key in %s does not match the first certificate in %s".formatted(key, chain));
            }
            keyManager.updateIdentityCredentials(certificates, privateKey);
        }
    }

    /**
     * Reloads the files. If a file is invalid or partly written, logs a warning and keeps its previous content in use.
     */
    public void reload() {
        try {
            read();
        } catch (IllegalArgumentException e) {
            LOG.log(Level.WARNING, "Cannot reload the TLS files; the previous certificates remain in use", e);
        }
    }

    private static X509Certificate[] certificates(Path file) {
        try {
            // "mq secure --client" writes the key into the same file, and Java would parse it as a certificate.
            String pem = Files.readString(file, StandardCharsets.ISO_8859_1)
                    .replaceAll("-----BEGIN PRIVATE KEY-----[^-]*-----END PRIVATE KEY-----", "");
            InputStream in = new ByteArrayInputStream(pem.getBytes(StandardCharsets.ISO_8859_1));
            X509Certificate[] found = CertificateUtils.getX509Certificates(in);
            if (found.length == 0) {
                throw new CertificateException("empty");
            }
            return found;
        } catch (IOException e) {
            throw unreadable(file, e);
        } catch (CertificateException e) {
            throw new IllegalArgumentException(file + " has no certificate; expected PEM", e);
        }
    }

    private PrivateKey privateKey() {
        try (InputStream in = Files.newInputStream(key)) {
            return CertificateUtils.getPrivateKey(in);
        } catch (IOException e) {
            throw unreadable(key, e);
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            // Omit the cause, because its message may quote the private key.
            throw new IllegalArgumentException(
                    key + " has no private key; expected PEM: an unencrypted PKCS#8 key, either RSA or EC");
        }
    }

    private static IllegalArgumentException unreadable(Path file, IOException e) {
        return new IllegalArgumentException(
                "%s cannot be read (%s)".formatted(file, e.getClass().getSimpleName()), e);
    }

    private static boolean isKeyPair(X509Certificate certificate, PrivateKey key) {
        try {
            Signature signature =
                    Signature.getInstance(key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "SHA256withRSA");
            signature.initSign(key);
            byte[] signed = signature.sign();
            signature.initVerify(certificate.getPublicKey());
            return signature.verify(signed);
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    public ChannelCredentials credentials() {
        TlsChannelCredentials.Builder credentials = TlsChannelCredentials.newBuilder();
        if (authorities != null) {
            credentials.trustManager(trust);
        }
        if (chain != null) {
            credentials.keyManager(keyManager);
        }
        return credentials.build();
    }
}
