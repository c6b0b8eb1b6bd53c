package io.mq.system;

import com.google.common.io.Closer;
import com.google.common.net.HostAndPort;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A TCP proxy on loopback that closes, freezes, delays or redirects its connections. */
public final class TcpProxy implements Closeable {

    private static final Duration DELAY = Duration.ofMillis(700);
    private static final int CHUNK_BYTES = 64 << 10;

    public enum Mode {
        UP,
        /** Closes all connections, including new ones. */
        DOWN,
        /** Holds back all data, and the end of a connection. */
        FROZEN,
        /** Delays the data in both directions. */
        SLOW
    }

    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Closer sockets = Closer.create();
    private int targetPort;
    private Mode mode = Mode.UP;

    public TcpProxy(String targetAddress) throws IOException {
        this.targetPort = HostAndPort.fromString(targetAddress).getPort();
        var _ = threads.submit(() -> {
            while (true) {
                connect(listener.accept());
            }
        });
    }

    public String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    public synchronized void set(Mode next) throws IOException {
        mode = next;
        notifyAll();
        if (next == Mode.DOWN) {
            sockets.close();
        }
    }

    /** Closes all connections, and forwards new ones to another port. */
    public synchronized void redirect(int port) throws IOException {
        targetPort = port;
        sockets.close();
    }

    private synchronized void connect(Socket client) throws IOException {
        if (mode == Mode.DOWN) {
            client.close();
            return;
        }
        try {
            Socket target = sockets.register(new Socket(InetAddress.getLoopbackAddress(), targetPort));
            sockets.register(client);
            var _ = threads.submit(() -> copy(client, target));
            var _ = threads.submit(() -> copy(target, client));
        } catch (IOException targetIsDown) {
            client.close();
        }
    }

    private Void copy(Socket from, Socket to) throws IOException, InterruptedException {
        byte[] chunk = new byte[CHUNK_BYTES];
        try {
            to.setTcpNoDelay(true);
            InputStream in = from.getInputStream();
            for (int count = in.read(chunk); count >= 0; count = in.read(chunk)) {
                if (awaitUnfrozen() == Mode.SLOW) {
                    Thread.sleep(DELAY);
                }
                to.getOutputStream().write(chunk, 0, count);
            }
            return null;
        } finally {
            awaitUnfrozen();
            to.close();
        }
    }

    private synchronized Mode awaitUnfrozen() throws InterruptedException {
        while (mode == Mode.FROZEN) {
            wait();
        }
        return mode;
    }

    @Override
    public synchronized void close() throws IOException {
        listener.close();
        set(Mode.DOWN);
        threads.shutdown();
    }
}
