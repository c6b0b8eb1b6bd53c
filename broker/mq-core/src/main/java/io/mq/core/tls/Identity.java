package io.mq.core.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * A private key with its certificate chain.
 *
 * @param chain the key's certificate first, with each certificate followed by its issuer
 */
record Identity(PrivateKey key, List<X509Certificate> chain) {

    private static final char[] NO_PASSWORD = {};

    /**
     * Builds the chain for a private key from certificates in any order.
     *
     * @throws io.mq.core.error.StartupException unless there is exactly one private key and the certificates form a
     *     chain for it
     */
    static Identity of(CertificateFile certificates, CertificateFile keys) {
        if (keys.keys().size() != 1) {
            throw keys.file()
                    .bad(
                            "holds %d private keys".formatted(keys.keys().size()),
                            "provide exactly one, matching the certificate");
        }
        PrivateKey key = keys.keys().get(0);
        List<X509Certificate> others = new ArrayList<>(certificates.chainCertificates());
        X509Certificate own = others.stream()
                .filter(certificate -> isKeyPair(key, certificate.getPublicKey()))
                .findFirst()
                .orElseThrow(() -> certificates
                        .file()
                        .bad(
                                "has no certificate for the private key in " + keys.file(),
                                "use a certificate and key that match"));
        others.remove(own);
        List<X509Certificate> chain = new ArrayList<>(List.of(own));
        Optional<X509Certificate> next = issuer(own, others);
        while (next.isPresent()) {
            chain.add(next.get());
            others.remove(next.get());
            next = issuer(next.get(), others);
        }
        requireNoGap(chain.getLast(), others, certificates);
        return new Identity(key, List.copyOf(chain));
    }

    private static Optional<X509Certificate> issuer(X509Certificate certificate, List<X509Certificate> others) {
        return others.stream().filter(other -> isIssuerOf(other, certificate)).findFirst();
    }

    static boolean isIssuerOf(X509Certificate issuer, X509Certificate certificate) {
        if (!issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
            return false;
        }
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /**
     * Rejects a certificate chain that lacks an intermediate certificate. A chain need not end with the root CA,
     * because clients already have the root. But if the chain stops before a root and the file has unused certificates
     * left, the certificate that links them must be missing.
     */
    private static void requireNoGap(X509Certificate last, List<X509Certificate> others, CertificateFile certificates) {
        if (!others.isEmpty() && !isIssuerOf(last, last)) {
            throw certificates
                    .file()
                    .bad(
                            "has the certificates of %s and %s, but not the intermediate certificate of %s"
                                    .formatted(
                                            last.getSubjectX500Principal(),
                                            others.stream()
                                                    .map(other -> other.getSubjectX500Principal()
                                                            .toString())
                                                    .collect(Collectors.joining(" and ")),
                                            last.getIssuerX500Principal()),
                            "add it to the file, because clients reject an incomplete chain");
        }
    }

    private static boolean isKeyPair(PrivateKey privateKey, PublicKey publicKey) {
        if (privateKey instanceof RSAKey one && publicKey instanceof RSAKey other) {
            return one.getModulus().equals(other.getModulus());
        }
        if (!privateKey.getAlgorithm().equals(publicKey.getAlgorithm())) {
            return false;
        }
        try {
            Signature signature =
                    Signature.getInstance(privateKey.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "EdDSA");
            byte[] text = publicKey.getEncoded();
            signature.initSign(privateKey);
            signature.update(text);
            byte[] signed = signature.sign();
            signature.initVerify(publicKey);
            signature.update(text);
            return signature.verify(signed);
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    X509ExtendedKeyManager keyManager() {
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            store.setKeyEntry("own", key, NO_PASSWORD, chain.toArray(X509Certificate[]::new));
            KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            factory.init(store, NO_PASSWORD);
            return (X509ExtendedKeyManager) factory.getKeyManagers()[0];
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException("cannot create an in-memory keystore", e);
        }
    }

    @Override
    public String toString() {
        return chain.get(0).getSubjectX500Principal().toString();
    }
}
