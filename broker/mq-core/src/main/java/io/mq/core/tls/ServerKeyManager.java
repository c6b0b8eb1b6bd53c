package io.mq.core.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * Selects the server certificate by SNI. Peers that request {@link NodeDialing#SERVER_NAME} get the node certificate,
 * and all others get the client-facing certificate.
 */
final class ServerKeyManager extends X509ExtendedKeyManager {

    private static final String NODE = "node:";

    private final Optional<X509ExtendedKeyManager> forClients;
    private final Optional<X509ExtendedKeyManager> forNodes;

    /**
     * At least one of the two key managers must be present. If the other is absent, all peers get the same certificate.
     */
    ServerKeyManager(Optional<X509ExtendedKeyManager> forClients, Optional<X509ExtendedKeyManager> forNodes) {
        this.forClients = forClients;
        this.forNodes = forNodes;
    }

    private static boolean isNode(SSLEngine engine) {
        return engine.getHandshakeSession() instanceof ExtendedSSLSession session
                && session.getRequestedServerNames().contains(new SNIHostName(NodeDialing.SERVER_NAME));
    }

    @Override
    public String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
        if (forClients.isPresent() && (forNodes.isEmpty() || !isNode(engine))) {
            return forClients.get().chooseEngineServerAlias(keyType, issuers, engine);
        }
        String alias = forNodes.orElseThrow().chooseEngineServerAlias(keyType, issuers, engine);
        return alias == null ? null : NODE + alias;
    }

    private X509ExtendedKeyManager manager(String alias) {
        return (alias.startsWith(NODE) ? forNodes : forClients).orElseThrow();
    }

    private static String bare(String alias) {
        return alias.startsWith(NODE) ? alias.substring(NODE.length()) : alias;
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return manager(alias).getCertificateChain(bare(alias));
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return manager(alias).getPrivateKey(bare(alias));
    }

    @Override
    public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        throw new UnsupportedOperationException("mq servers use SSLEngine, not sockets");
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        throw new UnsupportedOperationException("the certificate is selected per connection");
    }

    @Override
    public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return null;
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
        return null;
    }
}
