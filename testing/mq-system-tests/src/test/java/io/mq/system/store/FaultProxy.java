package io.mq.system.store;

import io.mq.testkit.process.Ports;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import javax.net.ServerSocketFactory;

/** A TCP proxy on loopback that injects a fault into each of its next connections. */
final class FaultProxy implements AutoCloseable {

    private interface Task {
        void run() throws IOException;
    }

    private interface Handler {
        void handle(Socket client) throws IOException;
    }

    private final ServerSocket listener;
    private final int targetPort;
    private final Queue<Handler> faults = new ConcurrentLinkedQueue<>();
    private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();
    private final List<String> answeredHeaders = new CopyOnWriteArrayList<>();
    private final CountDownLatch stalled = new CountDownLatch(1);

    private FaultProxy(ServerSocket listener, int targetPort) {
        this.listener = listener;
        this.targetPort = targetPort;
    }

    static FaultProxy start(ServerSocketFactory factory, int targetPort) throws IOException {
        FaultProxy proxy = new FaultProxy(
                factory.createServerSocket(Ports.free(), 0, InetAddress.getLoopbackAddress()), targetPort);
        spawn(proxy::accept);
        return proxy;
    }

    int port() {
        return listener.getLocalPort();
    }

    /** Answers requests in the server's place. */
    void respond(int connections, int status, String body) {
        inject(connections, client -> {
            try (BufferedReader in =
                    new BufferedReader(new InputStreamReader(client.getInputStream(), StandardCharsets.UTF_8))) {
                for (String line = in.readLine(); line != null && !line.isEmpty(); line = in.readLine()) {
                    answeredHeaders.add(line);
                }
                client.getOutputStream()
                        .write("HTTP/1.1 %d Injected\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s"
                                .formatted(status, body.length(), body)
                                .getBytes(StandardCharsets.UTF_8));
                // Closing with unread input would reset the connection and could discard the response.
                in.transferTo(Writer.nullWriter());
            }
        });
    }

    List<String> answeredHeaders() {
        return answeredHeaders;
    }

    /** Closes connections after the given number of bytes in either direction. */
    void cut(int connections, long bytes) {
        inject(connections, client -> forward(client, bytes, false));
    }

    /** Stops reading after the given number of bytes in either direction, but keeps the connections open. */
    void stall(int connections, long bytes) {
        inject(connections, client -> forward(client, bytes, true));
    }

    void awaitStall() throws InterruptedException {
        stalled.await();
    }

    /** Closes the existing connections, so that the next request meets the fault. */
    private void inject(int connections, Handler fault) {
        sockets.forEach(socket -> quietly(socket::close));
        faults.clear();
        faults.addAll(Collections.nCopies(connections, fault));
    }

    private void accept() throws IOException {
        while (!listener.isClosed()) {
            Socket client = listener.accept();
            sockets.add(client);
            Handler fault = faults.poll();
            spawn(fault == null ? () -> forward(client, Long.MAX_VALUE, false) : () -> fault.handle(client));
        }
    }

    private void forward(Socket client, long bytesMax, boolean stalls) throws IOException {
        Socket server = new Socket(InetAddress.getLoopbackAddress(), targetPort);
        sockets.add(server);
        spawn(() -> pump(server, client, bytesMax, stalls));
        pump(client, server, bytesMax, stalls);
    }

    private void pump(Socket from, Socket to, long bytesMax, boolean stalls) throws IOException {
        try {
            to.setTcpNoDelay(true);
            byte[] buffer = new byte[16 << 10];
            for (long bytes = 0; bytes < bytesMax; ) {
                int count = from.getInputStream().read(buffer);
                if (count < 0) {
                    return;
                }
                to.getOutputStream().write(buffer, 0, count);
                bytes += count;
            }
        } finally {
            if (stalls) {
                stalled.countDown();
            } else {
                quietly(from::close);
                quietly(to::close);
            }
        }
    }

    private static void spawn(Task task) {
        Thread thread = new Thread(() -> quietly(task), "fault-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    private static void quietly(Task task) {
        try {
            task.run();
        } catch (IOException e) {
            // Broken connections are expected, and the client reports them.
        }
    }

    @Override
    public void close() {
        quietly(listener::close);
        sockets.forEach(socket -> quietly(socket::close));
    }
}
