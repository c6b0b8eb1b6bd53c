package io.mq.cluster.jgroups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.cluster.LoopbackPorts;
import io.mq.cluster.peer.ClusterConfig;
import io.mq.cluster.peer.ClusterConfigs;
import io.mq.cluster.peer.NodeInfo;
import io.mq.cluster.peer.NodeInfos;
import io.mq.cluster.peer.Peers;
import io.mq.core.config.SocketAddresses.HostAndPort;
import io.mq.core.tls.LiveCertificates;
import io.mq.core.tls.TestAuthority;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that with TLS, only nodes with a certificate from the cluster's CA can join the view. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class ChannelTlsTest {

    private static final Duration SOON = Duration.ofSeconds(60);

    /** Long enough for several join attempts. A join that is allowed takes less than a second. */
    private static final Duration A_WHILE = Duration.ofSeconds(4);

    @TempDir
    private static Path authorities;

    private static TestAuthority ourAuthority;
    private static Optional<LiveCertificates> ours;
    private static Optional<LiveCertificates> foreign;

    private final List<HostAndPort> addresses = new ArrayList<>();
    private final List<Peers> open = new ArrayList<>();

    @BeforeAll
    static void create() throws Exception {
        ourAuthority = TestAuthority.create(authorities.resolve("ours"));
        ours = ourAuthority.certificates();
        foreign = TestAuthority.create(authorities.resolve("foreign")).certificatesOfStranger(ours.orElseThrow());
    }

    @AfterEach
    void close() throws IOException {
        for (Peers each : open) {
            each.close();
        }
    }

    private static final class Echo implements Peers.Handler {

        @Override
        public void changed() {}

        @Override
        public byte[] answer(byte[] request) {
            return request;
        }

        @Override
        public void proposed(byte[] proposal, Consumer<byte[]> answer) {
            answer.accept(proposal);
        }

        @Override
        public void refused(String reason) {}
    }

    private Peers connect(int number, Optional<LiveCertificates> certificates) throws IOException {
        HostAndPort address = addresses.get(number);
        String id = "n" + number;
        ClusterConfig config = ClusterConfigs.encrypted(id, address, addresses, certificates);
        Peers peers = JGroupsPeers.connect(config, NodeInfos.of(id), new Echo());
        open.add(peers);
        return peers;
    }

    private static Stream<String> ids(Peers peers) {
        return peers.present().stream().map(NodeInfo::nodeId);
    }

    @Test
    void onlyNodesWithCertificateFromClusterCaJoinTheView() throws IOException {
        for (int i = 0; i < 4; i++) {
            addresses.add(new HostAndPort("127.0.0.1", LoopbackPorts.free()));
        }
        Peers first = connect(0, ours);
        Peers second = connect(1, ours);
        await().atMost(SOON).untilAsserted(() -> assertThat(ids(first)).containsExactlyInAnyOrder("n0", "n1"));
        await().atMost(SOON).untilAsserted(() -> assertThat(ids(second)).containsExactlyInAnyOrder("n0", "n1"));
        Peers otherAuthority = connect(2, foreign);
        Peers plaintext = connect(3, Optional.empty());
        await().atMost(SOON).during(A_WHILE).untilAsserted(() -> {
            assertThat(ids(first)).containsExactlyInAnyOrder("n0", "n1");
            assertThat(ids(otherAuthority)).containsExactly("n2");
            assertThat(ids(plaintext)).containsExactly("n3");
        });
        byte[] request = new byte[100_000];
        assertThat(first.ask("n1", request, SOON)).succeedsWithin(SOON).isEqualTo(request);
        assertThat(second.ask("n0", request, SOON)).succeedsWithin(SOON).isEqualTo(request);
    }

    @ParameterizedTest
    @CsvSource({",accept", "accept,dial", "dial,accept", "dial,require", "require,dial"})
    void nodesAtAdjacentTlsStagesConnect(String running, String joining) throws IOException {
        addresses.add(new HostAndPort("127.0.0.1", LoopbackPorts.free()));
        addresses.add(new HostAndPort("127.0.0.1", LoopbackPorts.free()));
        Peers first = connect(0, Optional.ofNullable(running).flatMap(ourAuthority::certificatesAt));
        Peers second = connect(1, ourAuthority.certificatesAt(joining));

        await().atMost(SOON).until(() -> ids(first).count() == 2 && ids(second).count() == 2);

        byte[] request = {1, 2, 3};
        assertThat(second.ask("n0", request, SOON)).succeedsWithin(SOON).isEqualTo(request);
    }
}
