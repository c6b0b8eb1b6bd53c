package io.mq.core.tls;

import io.mq.core.config.Configuration;
import io.mq.core.config.JwtSettings;
import java.security.GeneralSecurityException;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/** The private CA that verifies the single sign-on provider. */
public final class ProviderTrust {

    private ProviderTrust() {}

    /**
     * Returns a context that trusts only {@code mq.access.jwt.authority}, or empty if that is not set.
     *
     * @throws io.mq.core.error.StartupException if the file is unreadable or has no certificate
     */
    public static Optional<SSLContext> from(Configuration configuration) {
        return SettingFile.of(configuration, JwtSettings.AUTHORITY).map(ProviderTrust::context);
    }

    private static SSLContext context(SettingFile file) {
        TrustManager trust = CertificateFile.openPem(file).authorities().trustManager();
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {trust}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JVM must support TLS", e);
        }
    }
}
