package io.mq.testkit.process;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Chooses TCP ports for servers that start later. While a server is starting or down, its TCP port looks free and could
 * be chosen again. This class therefore marks a port as reserved by binding the UDP port with the same number. Other
 * processes that use this class see the reservation too.
 */
public final class Ports {

    /** The start of the port range that this class chooses from. Unit tests use lower ports. */
    private static final int FIRST = 30_001;

    /** The end of the port range, which is below the operating system's ephemeral ports. */
    private static final int LAST = 32_760;

    /**
     * The most ports that this process reserves. This is enough for all servers of a run, and leaves ports for other
     * processes. At the limit, the oldest reservation is released.
     */
    private static final int RESERVATIONS_MAX = 256;

    private static final int ATTEMPTS_MAX = 10_000;

    /** The UDP sockets that mark ports as reserved, oldest first. Guarded by the lock of {@code Ports.class}. */
    private static final Deque<DatagramSocket> RESERVATIONS = new ArrayDeque<>();

    private Ports() {}

    /** Reserves a port that nobody listens on. */
    public static int free() {
        return freeInARow(1);
    }

    /** Reserves consecutive ports that nobody listens on, and returns the first. */
    public static synchronized int freeInARow(int count) {
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            int first = ThreadLocalRandom.current().nextInt(FIRST, LAST - count);
            if (IntStream.range(first, first + count).allMatch(Ports::tryReserve)) {
                return first;
            }
        }
        throw new IllegalStateException("no %d consecutive free ports from %d to %d".formatted(count, FIRST, LAST));
    }

    private static boolean tryReserve(int port) {
        // The probe does not listen, so a child process that inherits it for a moment does not block the port.
        try (Socket probe = new Socket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            RESERVATIONS.add(new DatagramSocket(port, InetAddress.getLoopbackAddress()));
        } catch (IOException e) {
            return false;
        }
        if (RESERVATIONS.size() > RESERVATIONS_MAX) {
            RESERVATIONS.remove().close();
        }
        return true;
    }
}
