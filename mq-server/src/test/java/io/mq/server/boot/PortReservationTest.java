package io.mq.server.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.Closeable;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class PortReservationTest {

    @Test
    @EnabledOnOs(OS.LINUX)
    void keepsThePortFromClientSocketsButNotFromTheListener() throws IOException {
        try (PortReservation reservation = new PortReservation(HttpAddress.parse("127.0.0.1:0"));
                Socket client = new Socket();
                ServerSocket listener = new ServerSocket()) {
            HttpAddress reserved = reservation.address();
            InetSocketAddress address = new InetSocketAddress(reserved.host(), reserved.port());

            assertThatThrownBy(() -> client.bind(address)).isInstanceOf(BindException.class);
            listener.bind(address);
            assertThat(listener.getLocalPort()).isEqualTo(reserved.port());
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void reservesSeveralPortsOnAllInterfacesAndSkipsThoseInUse() throws IOException {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                PortReservation free = new PortReservation(HttpAddress.parse("127.0.0.1:0"));
                Socket client = new Socket()) {
            InetSocketAddress address =
                    new InetSocketAddress("127.0.0.2", free.address().port());

            Closeable ports = PortReservation.ofAll(List.of(other.getLocalPort(), address.getPort()));
            try (ports) {
                assertThatThrownBy(() -> client.bind(address)).isInstanceOf(BindException.class);
            }

            client.bind(address);
            assertThat(client.getLocalSocketAddress()).isEqualTo(address);
        }
    }
}
