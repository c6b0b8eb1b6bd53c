package io.mq.system.chaos.heavy;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;

/**
 * A TCP proxy on loopback that simulates a slow or dead client. For a slow client, it limits the bandwidth. For a dead
 * client, it stops forwarding after a given number of bytes but leaves the connection open. The proxy is closed when
 * the round ends.
 */
final class SlowLink implements Closeable {

    private static final int CHUNK_BYTES = 16 << 10;
    private static final int BACKLOG = 128;

    private final Round round;
    private final ServerSocket listener;
    private final int nodePort;
    private final Duration chunkTime;
    private final long bytesMax;

    /**
     * Starts a proxy.
     *
     * @param nodeAddress the {@code host:port} of a node on loopback
     * @param bytesMax the number of bytes to forward per connection and direction
     */
    static SlowLink open(Round round, String nodeAddress, int bytesPerSecond, long bytesMax) {
        try {
            ServerSocket listener = new ServerSocket(0, BACKLOG, InetAddress.getLoopbackAddress());
            SlowLink link = round.register(new SlowLink(round, listener, nodeAddress, bytesPerSecond, bytesMax));
            var _ = round.start("slow link", link::accept);
            return link;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private SlowLink(Round round, ServerSocket listener, String nodeAddress, int bytesPerSecond, long bytesMax) {
        this.round = round;
        this.listener = listener;
        this.nodePort = URI.create("tcp://" + nodeAddress).getPort();
        this.chunkTime = Duration.ofSeconds(CHUNK_BYTES).dividedBy(bytesPerSecond);
        this.bytesMax = bytesMax;
    }

    String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    private void accept() {
        try {
            while (!round.isOver()) {
                Socket client = round.register(listener.accept());
                Socket node = round.register(new Socket());
                // Keep the receive buffer small. Otherwise the kernel would accept megabytes, and the node would not
                // notice that the client is slow.
                node.setReceiveBufferSize(CHUNK_BYTES);
                node.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), nodePort));
                var _ = round.start("slow link", () -> relay(client, node));
                var _ = round.start("slow link", () -> relay(node, client));
            }
        } catch (IOException closed) {
            // The round is over or the node has died. Nothing needs reporting here, because HeavyRun checks for dead
            // nodes.
        }
    }

    private void relay(Socket from, Socket to) {
        byte[] chunk = new byte[CHUNK_BYTES];
        try {
            for (long passed = 0; passed < bytesMax && !round.isOver(); ) {
                int count = from.getInputStream().read(chunk);
                if (count < 0) {
                    to.shutdownOutput();
                    return;
                }
                to.getOutputStream().write(chunk, 0, count);
                passed += count;
                round.pause(chunkTime.multipliedBy(count).dividedBy(CHUNK_BYTES));
            }
        } catch (IOException closed) {
            // Not an error: a node is allowed to close the connection of a slow client.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
