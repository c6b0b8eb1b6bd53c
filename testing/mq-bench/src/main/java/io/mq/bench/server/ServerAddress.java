package io.mq.bench.server;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;

/** Validates the address given with {@code --server}. */
final class ServerAddress {

    private static final int CONNECT_MILLIS = 5000;

    private ServerAddress() {}

    /**
     * Checks the address with one TCP connection attempt, because a gRPC client would retry for a long time and then
     * report a verbose error.
     *
     * @throws IOException if the address is malformed or no server is listening
     */
    static void requireListening(String address) throws IOException {
        int colon = address.lastIndexOf(':');
        try (Socket socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1))),
                    CONNECT_MILLIS);
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new IOException(
                    "--server %s is not a valid address; expected HOST:PORT, such as 127.0.0.1:50051"
                            .formatted(address),
                    e);
        } catch (IOException e) {
            throw new IOException(
                    "cannot connect to %s: %s; start the server, or omit --server to use a temporary one"
                            .formatted(address, e.getMessage()),
                    e);
        }
    }
}
