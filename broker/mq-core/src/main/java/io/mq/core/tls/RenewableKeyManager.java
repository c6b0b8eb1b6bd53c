package io.mq.core.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;

/** A key manager whose key can be replaced at runtime. Each new handshake presents the latest certificate. */
final class RenewableKeyManager extends X509ExtendedKeyManager {

    private volatile Keys keys;

    /**
     * The key manager for one version of the certificate files. A TLS handshake first chooses an alias, and later looks
     * up the key by that alias. The certificate may be renewed between these two calls. So each alias starts with the
     * version's {@code number}, and the previous version is kept in {@code before}.
     */
    private record Keys(int number, X509ExtendedKeyManager manager, Keys before) {

        String name(String alias) {
            return alias == null ? null : number + ":" + alias;
        }

        X509ExtendedKeyManager of(String name) {
            return before != null && name.startsWith(before.number + ":") ? before.manager : manager;
        }
    }

    RenewableKeyManager(X509ExtendedKeyManager first) {
        keys = new Keys(0, first, null);
    }

    void renew(X509ExtendedKeyManager next) {
        Keys current = keys;
        keys = new Keys(current.number + 1, next, new Keys(current.number, current.manager, null));
    }

    private static String alias(String name) {
        return name.substring(name.indexOf(':') + 1);
    }

    @Override
    public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        Keys current = keys;
        return current.name(current.manager.chooseClientAlias(keyTypes, issuers, socket));
    }

    @Override
    public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        Keys current = keys;
        return current.name(current.manager.chooseServerAlias(keyType, issuers, socket));
    }

    @Override
    public String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
        Keys current = keys;
        return current.name(current.manager.chooseEngineClientAlias(keyTypes, issuers, engine));
    }

    @Override
    public String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
        Keys current = keys;
        return current.name(current.manager.chooseEngineServerAlias(keyType, issuers, engine));
    }

    @Override
    public X509Certificate[] getCertificateChain(String name) {
        return keys.of(name).getCertificateChain(alias(name));
    }

    @Override
    public PrivateKey getPrivateKey(String name) {
        return keys.of(name).getPrivateKey(alias(name));
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
        return keys.manager.getClientAliases(keyType, issuers);
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        return keys.manager.getServerAliases(keyType, issuers);
    }
}
