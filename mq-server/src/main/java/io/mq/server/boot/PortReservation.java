package io.mq.server.boot;

import java.io.Closeable;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/**
 * Holds a port while Payara boots, which takes seconds. Otherwise the kernel could assign it to another socket
 * as an ephemeral port. The reserving socket does not listen, so on Linux the listener can bind beside it.
 */
final class PortReservation implements Closeable {

    private final Socket socket;
    private final HttpAddress address;

    /** Reserves the port of the address, or a free one for port 0. */
    PortReservation(HttpAddress requested) throws IOException {
        socket = bind(requested);
        address = new HttpAddress(requested.host(), socket.getLocalPort());
        if (!isAvailable()) {
            // This operating system allows one socket per address, so the reservation would lock out the listener.
            socket.close();
        }
    }

    /** Reserves ports on all interfaces, because a listener may have several addresses. */
    static Closeable ofAll(List<Integer> ports) {
        List<PortReservation> held = new ArrayList<>();
        for (int port : ports) {
            try {
                held.add(new PortReservation(new HttpAddress("", port)));
            } catch (IOException e) {
                // Another process may use the port on another interface. The listener reports a real conflict.
            }
        }
        return () -> {
            for (PortReservation reservation : held) {
                reservation.close();
            }
        };
    }

    HttpAddress address() {
        return address;
    }

    /** Returns whether a listener could bind to the address now. */
    private boolean isAvailable() throws IOException {
        try {
            bind(address).close();
            return true;
        } catch (BindException e) {
            return false;
        }
    }

    private static Socket bind(HttpAddress address) throws IOException {
        Socket socket = new Socket();
        try {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(address.listenHost(), address.port()));
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
