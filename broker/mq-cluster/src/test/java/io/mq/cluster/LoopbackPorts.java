package io.mq.cluster;

import io.mq.core.config.SocketAddresses.HostAndPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;

/**
 * Allocates loopback ports for test nodes. A node's port is unbound before the node starts and while it restarts, so
 * another test process could take it. To prevent that, each test process reserves a range of ports by listening on the
 * first port of the range. It then hands out the other ports of the range in turn.
 */
public final class LoopbackPorts {

    /**
     * The lowest port to reserve. All ranges lie below mq's default ports, the ports of the system tests, and the
     * ephemeral ports.
     */
    private static final int FROM = 2_000;

    private static final int TO = 7_000;
    private static final int RANGE = 500;

    /** The socket that reserves this process's port range. It stays open until the process exits. */
    private static final ServerSocket RESERVATION = reserveRange();

    /** The offset within the range of the port that was last handed out. Guarded by the class lock. */
    private static int lastOffset;

    private LoopbackPorts() {}

    /** Returns the first of two consecutive free ports: a node uses the second for its Raft log. */
    public static synchronized int free() {
        for (int tried = 0; tried < RANGE / 2; tried++) {
            lastOffset = lastOffset % (RANGE - 2) + 2;
            int port = RESERVATION.getLocalPort() + lastOffset;
            if (isFree(port) && isFree(port + 1)) {
                return port;
            }
        }
        throw new IllegalStateException("the %d ports from %d are in use".formatted(RANGE, RESERVATION.getLocalPort()));
    }

    private static ServerSocket reserveRange() {
        IOException taken = null;
        for (int first = FROM; first < TO; first += RANGE) {
            try {
                return new ServerSocket(first, 1, InetAddress.getLoopbackAddress());
            } catch (IOException e) {
                taken = e;
            }
        }
        throw new IllegalStateException("all port ranges from %d to %d are reserved".formatted(FROM, TO), taken);
    }

    private static boolean isFree(int port) {
        try {
            new HostAndPort("127.0.0.1", port).requireFree();
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
