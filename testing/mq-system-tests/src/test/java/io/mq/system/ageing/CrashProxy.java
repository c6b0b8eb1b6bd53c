package io.mq.system.ageing;

import com.google.common.io.Closer;
import com.google.common.net.HostAndPort;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A TCP proxy that makes a gRPC client look crashed to the node, although the test still closes the client. */
final class CrashProxy implements Closeable {

    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Closer sockets = Closer.create();
    private final int deadEndPort;
    private int targetPort;

    /** @param deadEndPort a gRPC server without services. Its errors are final, so a client closes without retries */
    CrashProxy(String nodeAddress, int deadEndPort) throws IOException {
        this.targetPort = HostAndPort.fromString(nodeAddress).getPort();
        this.deadEndPort = deadEndPort;
        var unused = threads.submit(() -> {
            while (true) {
                connect(listener.accept());
            }
        });
    }

    String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    private synchronized void connect(Socket client) throws IOException {
        if (listener.isClosed()) {
            client.close();
            return;
        }
        sockets.register(client);
        Socket target = sockets.register(new Socket(InetAddress.getLoopbackAddress(), targetPort));
        copy(client, target);
        copy(target, client);
    }

    private void copy(Socket from, Socket to) {
        var unused = threads.submit(() -> {
            try (to) {
                to.setTcpNoDelay(true);
                return from.getInputStream().transferTo(to.getOutputStream());
            }
        });
    }

    /** Ends the client's connections. Nothing that it sends afterwards reaches the node. */
    synchronized void crash() throws IOException {
        targetPort = deadEndPort;
        sockets.close();
    }

    @Override
    public synchronized void close() throws IOException {
        listener.close();
        sockets.close();
        threads.shutdown();
    }
}
