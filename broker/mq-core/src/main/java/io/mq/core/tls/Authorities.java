package io.mq.core.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/** A set of trusted CA certificates. */
record Authorities(List<X509Certificate> certificates) {

    static final Authorities NONE = new Authorities(List.of());

    /**
     * Returns the first CA of this set that {@code others} also trusts. A CA counts as trusted if {@code others}
     * contains that CA or its issuer.
     */
    Optional<X509Certificate> firstTrustedBy(Authorities others) {
        return certificates.stream()
                .filter(own -> others.certificates.contains(own)
                        || others.certificates.stream().anyMatch(other -> Identity.isIssuerOf(other, own)))
                .findFirst();
    }

    X509ExtendedTrustManager trustManager() {
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            for (X509Certificate certificate : certificates) {
                store.setCertificateEntry("authority-" + store.size(), certificate);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException("cannot create an in-memory truststore", e);
        }
    }
}
