package io.mq.client;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;

/** A TCP proxy between a client and a test server that can drop responses and connections. */
public final class Relay implements AutoCloseable {

    private final ServerSocket serverSocket = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Socket> sockets = new ArrayList<>();
    private final int serverPort;
    private volatile boolean dropsResponses;
    private boolean isCut;

    public Relay(int serverPort) throws IOException {
        this.serverPort = serverPort;
        Future<?> _ = threads.submit(() -> {
            while (true) {
                pass(serverSocket.accept());
            }
        });
    }

    private synchronized void pass(Socket client) throws IOException {
        if (isCut) {
            client.close();
            return;
        }
        Socket server;
        try {
            server = new Socket(InetAddress.getLoopbackAddress(), serverPort);
        } catch (IOException serverIsDown) {
            client.close();
            return;
        }
        sockets.addAll(List.of(client, server));
        copy(client, server, () -> false);
        copy(server, client, () -> dropsResponses);
    }

    private void copy(Socket from, Socket to, BooleanSupplier isLost) {
        Future<?> _ = threads.submit(() -> {
            try (to) {
                to.setTcpNoDelay(true);
                byte[] bytes = new byte[1 << 16];
                InputStream in = from.getInputStream();
                for (int count = in.read(bytes); count > 0; count = in.read(bytes)) {
                    to.getOutputStream().write(bytes, 0, isLost.getAsBoolean() ? 0 : count);
                }
            }
            return null;
        });
    }

    public int port() {
        return serverSocket.getLocalPort();
    }

    MqClient client() {
        return builder().build();
    }

    MqClient.Builder builder() {
        return MqClient.forAddress("127.0.0.1", port());
    }

    /** Drops all responses until the next {@link #cut}. */
    public void dropResponses() {
        dropsResponses = true;
    }

    /** Closes all connections, and rejects new ones until {@link #resume} is called. */
    public synchronized void cut() throws IOException {
        isCut = true;
        for (Socket socket : sockets) {
            socket.close();
        }
        dropsResponses = false;
    }

    public synchronized void resume() {
        isCut = false;
    }

    @Override
    public void close() throws IOException {
        serverSocket.close();
        cut();
        threads.shutdown();
    }
}
