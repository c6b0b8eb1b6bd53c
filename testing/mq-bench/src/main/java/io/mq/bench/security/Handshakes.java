package io.mq.bench.security;

import io.mq.testkit.process.Login;
import java.io.IOException;
import java.net.URI;
import java.security.cert.Certificate;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/** Opens sequential TLS connections to a server's gRPC port, each with a full handshake. */
final class Handshakes {

    private static final int TIMEOUT_MILLIS = 10_000;

    private final SSLSocketFactory sockets;
    private final URI server;

    Handshakes(Login login, String address) {
        this.sockets = login.http().sslContext().getSocketFactory();
        this.server = URI.create("//" + address);
    }

    /** Performs one handshake and returns the server's certificate. */
    Certificate next() throws IOException {
        // Close the socket without reading the server's session ticket. The next connection then cannot resume the TLS
        // session, and needs a full handshake too.
        try (SSLSocket socket = (SSLSocket) sockets.createSocket(server.getHost(), server.getPort())) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {"h2"});
            socket.setSSLParameters(parameters);
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.startHandshake();
            return socket.getSession().getPeerCertificates()[0];
        }
    }

    double perSecond(int seconds) throws IOException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        int count = 0;
        for (; System.nanoTime() < end; count++) {
            next();
        }
        return (double) count / seconds;
    }
}
