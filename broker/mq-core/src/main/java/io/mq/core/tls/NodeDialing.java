package io.mq.core.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The client-side TLS setup for forwarding calls to another node's gRPC or HTTP port.
 *
 * <p>A node can have two certificates: one for clients and one for other nodes. On a forwarding connection, both sides
 * use their node certificates. This node requests the peer's node certificate by sending a special server name (SNI).
 *
 * <p>Thread-safe.
 */
public final class NodeDialing {

    /**
     * The server name (SNI) that a node sends to make its peer present the node certificate. The name cannot clash with
     * a real host, because the domain {@code .invalid} is reserved (RFC 6761, section 6.4).
     */
    static final String SERVER_NAME = "node.mq.invalid";

    private final LiveCertificates certificates;
    private final X509ExtendedTrustManager trustManager;

    NodeDialing(LiveCertificates certificates) {
        this.certificates = certificates;
        this.trustManager = new AnyNode(certificates.trustManager());
    }

    public X509ExtendedKeyManager keyManager() {
        return certificates.keyManager();
    }

    public X509ExtendedTrustManager trustManager() {
        return trustManager;
    }

    public SSLContext context() {
        return LiveCertificates.context("TLSv1.3", keyManager(), trustManager);
    }

    /** Returns the parameters for code that opens TLS connections directly. */
    public SSLParameters parameters() {
        return withNodeServerName(new SSLParameters());
    }

    /** Sets the SNI name that makes the peer present its node certificate. */
    public static SSLParameters withNodeServerName(SSLParameters parameters) {
        parameters.setServerNames(List.of(new SNIHostName(SERVER_NAME)));
        return parameters;
    }

    /**
     * Trusts any certificate issued by the CA for nodes, without verifying the host name. Verification is unnecessary,
     * because any node may serve any call. It could also reject a valid node: the certificate names the node's cluster
     * address, which can differ from its gRPC or HTTP address.
     */
    private static final class AnyNode extends X509ExtendedTrustManager {

        private final X509ExtendedTrustManager authority;

        AnyNode(X509ExtendedTrustManager authority) {
            this.authority = authority;
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            authority.checkServerTrusted(chain, type);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            authority.checkServerTrusted(chain, type);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            authority.checkServerTrusted(chain, type);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            throw new CertificateException("this trust manager is only for outgoing connections");
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            checkClientTrusted(chain, type);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            checkClientTrusted(chain, type);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return authority.getAcceptedIssuers();
        }
    }
}
