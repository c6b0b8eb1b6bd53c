package io.mq.cluster.jgroups;

import io.mq.core.task.DaemonThreads;
import io.mq.core.tls.LiveCertificates;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ServerSocketFactory;
import javax.net.SocketFactory;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.jgroups.util.DefaultSocketFactory;
import org.jgroups.util.Util;

/**
 * Creates the sockets of the JGroups transport, with TLS if the node has certificates.
 *
 * <p>JGroups holds a lock per peer during an outgoing TLS handshake, which has no timeout. Its only acceptor thread needs
 * the same lock, and also serves incoming handshakes, so nodes that connect to each other at once could deadlock.
 * Therefore every handshake has a deadline, and {@link PeerServerSocket} serves incoming ones on other threads.
 */
final class PeerSockets extends DefaultSocketFactory {

    /** Allows for the first handshake of a JVM that starts on a busy machine. */
    static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(5);

    /** The names that the transport gives to its sockets. Other protocols of a custom stack may stay silent. */
    private static final String OUTGOING = "jgroups.tcp.sock";

    private static final String INCOMING = "jgroups.tcp.server";

    private final Optional<LiveCertificates> certificates;
    private final Duration handshakeTimeout;

    PeerSockets(Optional<LiveCertificates> certificates, Duration handshakeTimeout) {
        super(
                certificates
                        .filter(own -> own.stage().dialsTls())
                        .<SocketFactory>map(own -> own.context().getSocketFactory())
                        .orElseGet(SocketFactory::getDefault),
                certificates
                        .filter(own -> !own.stage().acceptsPlaintext())
                        .<ServerSocketFactory>map(own -> own.context().getServerSocketFactory())
                        .orElseGet(ServerSocketFactory::getDefault));
        this.certificates = certificates;
        this.handshakeTimeout = handshakeTimeout;
        setServerSocketConfigurator(socket -> {
            if (socket instanceof SSLServerSocket tls) {
                tls.setEnabledProtocols(new String[] {PeerServerSocket.TLS_VERSION});
                tls.setNeedClientAuth(true);
            }
        });
    }

    @Override
    public Socket createSocket(String service) throws IOException {
        Socket socket = super.createSocket(service);
        if (service.equals(OUTGOING) && socket instanceof SSLSocket tls) {
            CompletableFuture<Void> handshake = new CompletableFuture<>();
            tls.addHandshakeCompletedListener(event -> handshake.complete(null));
            var _ = handshake
                    .orTimeout(handshakeTimeout.toMillis(), TimeUnit.MILLISECONDS)
                    .exceptionally(timeout -> {
                        if (!tls.isClosed()) {
                            // Closing a TLS socket writes to it, which must not hold up the JVM's timer thread.
                            DaemonThreads.named("mq-cluster-abort")
                                    .newThread(() -> Util.close(tls))
                                    .start();
                        }
                        return null;
                    });
        }
        return socket;
    }

    @Override
    public ServerSocket createServerSocket(String service) throws IOException {
        return service.equals(INCOMING)
                ? new PeerServerSocket(certificates, handshakeTimeout)
                : super.createServerSocket(service);
    }
}
