package io.mq.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;

/** A local address at which connections are neither accepted nor refused, as if the host were down. */
final class SilentAddress implements AutoCloseable {

    /**
     * A socket on which {@code accept} is never called. Once its backlog is full, the kernel ignores further connection
     * attempts.
     */
    private final ServerSocket listening;

    private final List<Socket> queued = new ArrayList<>();

    SilentAddress() {
        try {
            listening = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
            while (tryConnect()) {
                // Keep connecting until the backlog is full.
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean tryConnect() throws IOException {
        Socket socket = new Socket();
        queued.add(socket);
        try {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), listening.getLocalPort()), 200);
            return true;
        } catch (SocketTimeoutException e) {
            return false;
        }
    }

    @Override
    public String toString() {
        return "127.0.0.1:" + listening.getLocalPort();
    }

    @Override
    public void close() {
        try {
            for (Socket socket : queued) {
                socket.close();
            }
            listening.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
