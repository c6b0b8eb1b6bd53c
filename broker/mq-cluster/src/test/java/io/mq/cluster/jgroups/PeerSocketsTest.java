package io.mq.cluster.jgroups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.cluster.LoopbackPorts;
import io.mq.cluster.peer.ClusterConfigs;
import io.mq.cluster.thread.ClusterThreads;
import io.mq.core.config.SocketAddresses.HostAndPort;
import io.mq.core.tls.LiveCertificates;
import io.mq.core.tls.TestAuthority;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import javax.net.ssl.SSLException;
import org.jgroups.JChannel;
import org.jgroups.blocks.cs.Connection;
import org.jgroups.blocks.cs.ConnectionListener;
import org.jgroups.blocks.cs.TcpServer;
import org.jgroups.protocols.TCP;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.DefaultThreadFactory;
import org.jgroups.util.SocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that no handshake depends on the acceptor thread of JGroups, and that none lasts forever. */
class PeerSocketsTest {

    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final Duration SOON = Duration.ofSeconds(30);
    private static final Duration SHORT = Duration.ofMillis(100);
    private static final Duration NEVER = Duration.ofHours(1);

    private static Optional<LiveCertificates> certificates;

    private final List<Closeable> open = new ArrayList<>();
    private final ExecutorService thread = ClusterThreads.boundedPool("test", 1, 10);

    @BeforeAll
    static void create(@TempDir Path directory) throws Exception {
        certificates = TestAuthority.create(directory.resolve("ca")).certificates();
    }

    @AfterEach
    void close() throws IOException {
        for (Closeable each : open) {
            each.close();
        }
        thread.shutdown();
    }

    private <T extends Closeable> T opened(T resource) {
        open.add(resource);
        return resource;
    }

    private TcpServer server(SocketFactory sockets) throws Exception {
        TcpServer server =
                opened(new TcpServer(new DefaultThreadFactory("test", true), sockets, LOOPBACK, 0, 0, null, 0, 0));
        server.peerAddressReadTimeout((int) NEVER.toMillis()).usePeerConnections(true);
        server.start();
        return server;
    }

    private Socket connectSilently(TcpServer server) throws IOException {
        return opened(new Socket(LOOPBACK, ((IpAddress) server.localAddress()).getPort()));
    }

    private static CompletableFuture<Connection> firstConnection(TcpServer server, Runnable onAcceptor) {
        CompletableFuture<Connection> established = new CompletableFuture<>();
        server.addConnectionListener(new ConnectionListener() {
            @Override
            public void connectionEstablished(Connection connection) {
                established.complete(connection);
                onAcceptor.run();
            }

            @Override
            public void connectionClosed(Connection connection) {}
        });
        return established;
    }

    @Test
    void handshakeCompletesWhileTheAcceptorIsBlocked() throws Exception {
        SocketFactory sockets = new PeerSockets(certificates, NEVER);
        CompletableFuture<Void> unblocked = new CompletableFuture<>();
        open.add(() -> unblocked.complete(null));
        TcpServer blocked = server(sockets);
        CompletableFuture<Connection> first = firstConnection(blocked, unblocked::join);
        server(sockets).getConnection(blocked.localAddress());
        assertThat(first).succeedsWithin(SOON);

        TcpServer second = server(sockets);

        assertThat(thread.submit(() -> second.getConnection(blocked.localAddress())))
                .succeedsWithin(SOON);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void peerThatConnectsAndStaysSilentDelaysNobody(boolean hasTls) throws Exception {
        SocketFactory sockets = new PeerSockets(hasTls ? certificates : Optional.empty(), NEVER);
        TcpServer server = server(sockets);
        CompletableFuture<Connection> accepted = firstConnection(server, () -> {});
        connectSilently(server);

        TcpServer other = server(sockets);
        var _ = thread.submit(() -> other.getConnection(server.localAddress()));

        assertThat(accepted.thenApply(Connection::peerAddress))
                .succeedsWithin(SOON)
                .isEqualTo(other.localAddress());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void tcpChecksDoNotReachJGroups(boolean hasTls) throws Exception {
        ServerSocket server = opened(new PeerServerSocket(hasTls ? certificates : Optional.empty(), NEVER));
        server.bind(new InetSocketAddress(LOOPBACK, 0));
        Future<Integer> firstByte = thread.submit(() -> {
            try (Socket accepted = server.accept()) {
                return accepted.getInputStream().read();
            }
        });
        for (int i = 0; i < 10; i++) {
            try (Socket check = new Socket(LOOPBACK, server.getLocalPort())) {
                boolean resets = i % 2 == 0;
                check.setSoLinger(resets, 0);
            }
        }

        opened(new PeerSockets(hasTls ? certificates : Optional.empty(), NEVER)
                        .createSocket("test", LOOPBACK, server.getLocalPort()))
                .getOutputStream()
                .write(7);

        assertThat(firstByte).succeedsWithin(SOON).isEqualTo(7);
    }

    @Test
    void failedHandshakeIsReportedToJGroups() throws Exception {
        ServerSocket server = opened(new PeerServerSocket(certificates, NEVER));
        server.bind(new InetSocketAddress(LOOPBACK, 0));

        opened(new Socket(LOOPBACK, server.getLocalPort())).getOutputStream().write(new byte[16]);

        assertThatThrownBy(server::accept).isInstanceOf(SSLException.class);
    }

    @Test
    void peerThatConnectsAndStaysSilentIsDisconnected() throws Exception {
        Socket silent = connectSilently(server(new PeerSockets(certificates, SHORT)));

        assertThat(thread.submit(() -> silent.getInputStream().read()))
                .succeedsWithin(SOON)
                .isEqualTo(-1);
    }

    @Test
    void handshakeWithAPeerThatAcceptsAndStaysSilentFails() throws Exception {
        ServerSocket silent = opened(new ServerSocket(0, 1, LOOPBACK));
        TcpServer server = server(new PeerSockets(certificates, SHORT));

        assertThat(thread.submit(() -> assertThatThrownBy(
                                () -> server.getConnection(new IpAddress(LOOPBACK, silent.getLocalPort())))
                        .isInstanceOf(IOException.class)))
                .succeedsWithin(SOON);
    }

    @Test
    void channelsUseTheseSockets() throws IOException {
        HostAndPort address = new HostAndPort("127.0.0.1", LoopbackPorts.free());
        JChannel channel =
                opened(ChannelStack.channel(ClusterConfigs.encrypted("n", address, List.of(address), certificates)));

        TCP transport = channel.getProtocolStack().findProtocol(TCP.class);

        assertThat(transport.getSocketFactory()).isInstanceOf(PeerSockets.class);
        assertThat(transport.tls().enabled()).isFalse();
    }
}
