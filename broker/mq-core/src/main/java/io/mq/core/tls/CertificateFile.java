package io.mq.core.tls;

import io.mq.core.tls.PrivateKeys.UnusableKeyException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The contents of a PEM or PKCS12 file.
 *
 * @param keys the private keys
 * @param chainCertificates the certificates from which to build the chain that is presented to peers
 * @param trusted the certificates that can serve as trusted CAs; in a PEM file, the same as {@code chainCertificates}
 */
record CertificateFile(
        SettingFile file,
        List<PrivateKey> keys,
        List<X509Certificate> chainCertificates,
        List<X509Certificate> trusted) {

    /**
     * @param password the password file, if one is configured
     * @param passwordKey the key of the setting that names the password file, for error messages
     * @throws io.mq.core.error.StartupException if the file is unreadable, or is not valid PEM or PKCS12
     */
    static CertificateFile open(SettingFile file, Optional<SettingFile> password, String passwordKey) {
        byte[] bytes = file.bytes();
        String text = pemText(bytes);
        if (PemBlock.isIn(text)) {
            return ofPem(file, text, password);
        }
        if (password.isEmpty()) {
            throw file.bad(
                    "is not a PEM file, and a PKCS12 file needs a password",
                    "use a PEM file in ASCII or UTF-8, or specify the password file with " + passwordKey);
        }
        return ofPkcs12(file, bytes, password.get());
    }

    /** Opens a file for which no setting names a password. */
    static CertificateFile openPem(SettingFile file) {
        return ofPem(file, pemText(file.bytes()), Optional.empty());
    }

    /** PEM blocks are ASCII, and the bytes around them do not matter. */
    private static String pemText(byte[] bytes) {
        return new String(bytes, StandardCharsets.US_ASCII);
    }

    private static CertificateFile ofPem(SettingFile file, String text, Optional<SettingFile> password) {
        try {
            List<PemBlock> blocks = PemBlock.allIn(text);
            List<PrivateKey> keys = new ArrayList<>();
            List<X509Certificate> certificates = new ArrayList<>();
            for (PemBlock block : blocks) {
                if (PrivateKeys.isKey(block)) {
                    keys.add(PrivateKeys.of(block, blocks, password.map(SettingFile::password)));
                } else if (block.label().endsWith("CERTIFICATE")
                        || block.label().equals("PKCS7")) {
                    certificates.addAll(certificates(block.contents()));
                }
            }
            return new CertificateFile(file, keys, certificates, certificates);
        } catch (UnusableKeyException e) {
            throw file.bad(e.getMessage(), e.remedy(), e);
        } catch (CertificateException e) {
            throw file.bad("has a damaged certificate", "copy the file again", e);
        } catch (IllegalArgumentException e) {
            throw file.bad(e.getMessage(), "copy the file again", e);
        }
    }

    private static List<X509Certificate> certificates(byte[] contents) throws CertificateException {
        Collection<? extends Certificate> all =
                CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(contents));
        return all.stream().map(X509Certificate.class::cast).toList();
    }

    private static CertificateFile ofPkcs12(SettingFile file, byte[] bytes, SettingFile passwordFile) {
        char[] password = passwordFile.password();
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(new ByteArrayInputStream(bytes), password);
            return ofStore(file, store, password);
        } catch (IOException e) {
            throw e.getCause() instanceof UnrecoverableKeyException
                    ? file.bad(
                            "cannot be opened with the password in " + passwordFile,
                            "specify a file with the correct password",
                            e)
                    : file.bad(
                            "is neither a PEM nor a PKCS12 file",
                            "specify a certificate or key file; PEM must be ASCII or UTF-8",
                            e);
        } catch (GeneralSecurityException e) {
            throw file.bad("cannot be used (%s)".formatted(e.getMessage()), "recreate it with keytool", e);
        }
    }

    private static CertificateFile ofStore(SettingFile file, KeyStore store, char[] password)
            throws GeneralSecurityException {
        List<PrivateKey> keys = new ArrayList<>();
        List<X509Certificate> chainCertificates = new ArrayList<>();
        List<X509Certificate> trusted = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            if (store.isCertificateEntry(alias)) {
                trusted.add((X509Certificate) store.getCertificate(alias));
                continue;
            }
            Key key = store.getKey(alias, password);
            if (key instanceof PrivateKey privateKey) {
                keys.add(privateKey);
                Stream.of(store.getCertificateChain(alias))
                        .map(X509Certificate.class::cast)
                        .forEach(chainCertificates::add);
            }
        }
        return new CertificateFile(file, keys, chainCertificates, trusted);
    }

    Authorities authorities() {
        if (trusted.isEmpty()) {
            throw file.bad(
                    "contains no trusted certificate",
                    "use a PEM file in ASCII or UTF-8 with the CA certificate, or import that certificate with keytool -importcert");
        }
        return new Authorities(trusted);
    }

    @Override
    public String toString() {
        return file.toString();
    }
}
