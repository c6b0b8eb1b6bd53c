package io.mq.bench.churn;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A TCP proxy on loopback. It ends connections in the ways that client libraries do not offer. */
final class Relay implements Closeable {

    /** Longer than the default lease and Kafka's session timeout, so that the node has to expire both. */
    private static final int SILENT_SECONDS = 60;

    /** How a client leaves. */
    enum Ending {
        /** The client closes in the orderly way of its protocol. */
        CLEAN,
        /** The socket closes without notice, as after {@code kill -9}. */
        CLOSE,
        RESET,
        /** The connection is silent for a minute, and then closes. */
        SILENCE
    }

    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicLong connections = new AtomicLong();

    /** The thread that removes a link is responsible for closing it. */
    private final Set<Link> links = ConcurrentHashMap.newKeySet();

    private record Link(Socket client, Socket node) {}

    Relay() throws IOException {}

    int port() {
        return listener.getLocalPort();
    }

    String address() {
        return "127.0.0.1:" + port();
    }

    long connections() {
        return connections.get();
    }

    /** @param address an address or URL on loopback that ends with its port */
    void forwardTo(String address) {
        int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
        threads.execute(() -> {
            try (listener) {
                while (true) {
                    Link link = new Link(listener.accept(), new Socket(listener.getInetAddress(), port));
                    links.add(link);
                    connections.incrementAndGet();
                    threads.execute(() -> copy(link, link.client, link.node));
                    threads.execute(() -> copy(link, link.node, link.client));
                }
            } catch (IOException e) {
                // The run is over or the node is down. Any further client fails and reports that.
            }
        });
    }

    private void copy(Link link, Socket from, Socket to) {
        try {
            to.setTcpNoDelay(true);
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException e) {
            // A reset ends the link like the end of the stream.
        }
        if (links.remove(link)) {
            closeQuietly(link.client);
            closeQuietly(link.node);
        }
    }

    /** Ends all open connections, unless the ending is left to the client. */
    void end(Ending ending) throws IOException {
        for (Link link : List.copyOf(links)) {
            if (ending != Ending.CLEAN && links.remove(link)) {
                link.client.close();
                link.node.setSoLinger(ending == Ending.RESET, 0);
                CompletableFuture.delayedExecutor(
                                ending == Ending.SILENCE ? SILENT_SECONDS : 0, TimeUnit.SECONDS, Runnable::run)
                        .execute(() -> closeQuietly(link.node));
            }
        }
    }

    private static void closeQuietly(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // Nothing uses the socket any more.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        threads.shutdown();
    }
}
