package io.mq.cluster.jgroups;

import io.mq.cluster.thread.ClusterThreads;
import io.mq.core.tls.LiveCertificates;
import io.mq.core.tls.ServerTls;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.PushbackInputStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocket;
import org.jgroups.util.Util;

/**
 * Hands a connection to JGroups only once the peer has sent something and has completed any TLS handshake. Each
 * connection waits for that on its own thread, so a silent peer delays nobody else. While a cluster migrates to TLS, the
 * first byte tells TLS from plaintext.
 */
final class PeerServerSocket extends ServerSocket {

    static final String TLS_VERSION = "TLSv1.3";

    /** Several per node of the largest cluster. Further connections wait in the kernel's backlog. */
    private static final int PENDING_MAX = 64;

    private static final long STOP_SECONDS = 2;

    private final Optional<LiveCertificates> certificates;
    private final Duration handshakeTimeout;
    private final ExecutorService threads =
            ClusterThreads.boundedPool("mq-cluster-accept", 1 + PENDING_MAX, PENDING_MAX);

    /** One permit is held from before a connection is accepted until JGroups has taken its outcome. */
    private final Semaphore permits = new Semaphore(PENDING_MAX);

    private final BlockingQueue<Outcome> outcomes = new LinkedBlockingQueue<>();

    /** The connections whose handshake is in progress or whose outcome has not been taken. */
    private final Set<Socket> pending = ConcurrentHashMap.newKeySet();

    /** Confined to the acceptor thread of JGroups. */
    private boolean isStarted;

    PeerServerSocket(Optional<LiveCertificates> certificates, Duration handshakeTimeout) throws IOException {
        this.certificates = certificates;
        this.handshakeTimeout = handshakeTimeout;
    }

    /**
     * Returns the next connection that is ready, or throws the failure of one, which JGroups logs. Skips connections
     * that ended without sending anything, such as TCP health checks.
     */
    @Override
    public Socket accept() throws IOException {
        if (!isStarted) {
            isStarted = true;
            threads.execute(this::acceptAll);
        }
        try {
            Outcome outcome;
            do {
                outcome = outcomes.take();
                permits.release();
                pending.remove(outcome.connection());
            } while (outcome.connection().isSilent() && !isClosed());
            return outcome.ready().get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        }
    }

    private void acceptAll() {
        while (!isClosed()) {
            permits.acquireUninterruptibly();
            PeekedSocket socket = new PeekedSocket();
            CompletableFuture<Socket> ready;
            try {
                implAccept(socket);
                pending.add(socket);
                ready = ClusterThreads.call(
                        threads, () -> negotiate(socket), () -> new SocketException("Socket closed"));
            } catch (IOException e) {
                ready = CompletableFuture.failedFuture(e);
            }
            Outcome outcome = new Outcome(socket, ready);
            var _ = ready.orTimeout(handshakeTimeout.toMillis(), TimeUnit.MILLISECONDS)
                    .whenComplete((done, failure) -> {
                        if (failure != null || isClosed()) {
                            Util.close(socket);
                        }
                        outcomes.add(outcome);
                    });
        }
    }

    private Socket negotiate(PeekedSocket socket) throws IOException {
        boolean startsTls = socket.peek() == ServerTls.HANDSHAKE;
        if (certificates.isEmpty() || (!startsTls && certificates.get().stage().acceptsPlaintext())) {
            return socket;
        }
        SSLSocket tls =
                (SSLSocket) certificates.get().context().getSocketFactory().createSocket(socket, null, true);
        tls.setEnabledProtocols(new String[] {TLS_VERSION});
        tls.setNeedClientAuth(true);
        tls.startHandshake();
        return tls;
    }

    @Override
    public void close() throws IOException {
        super.close();
        permits.release();
        pending.forEach(Util::close);
        // The port is free only once no thread is accepting on it.
        ClusterThreads.stop(threads, STOP_SECONDS);
    }

    private record Outcome(PeekedSocket connection, CompletableFuture<Socket> ready) {}

    /** A socket whose first byte can be inspected without consuming it. */
    private static final class PeekedSocket extends Socket {

        private PushbackInputStream in;
        private volatile boolean hasReceived;

        /** Returns whether a peer has connected but has sent nothing. */
        boolean isSilent() {
            return isConnected() && !hasReceived;
        }

        /** Returns the first byte. */
        int peek() throws IOException {
            in = new PushbackInputStream(super.getInputStream());
            int first = in.read();
            if (first < 0) {
                throw new SocketException("the peer closed the connection");
            }
            hasReceived = true;
            in.unread(first);
            return first;
        }

        @Override
        public InputStream getInputStream() {
            return in;
        }
    }
}
