package io.mq.cluster.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.file.NioDisk;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a Raft port that is already in use is detected before Ratis starts, because Ratis would terminate the
 * process.
 */
class TakenLogPortTest {

    @TempDir
    private Path directory;

    /**
     * The port is checked again just before Ratis starts, because another process can take it while the node waits for
     * its peers.
     */
    @Test
    void startFailsWhenRaftPortIsInUse() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                RatisNode node = new RatisNode(
                        new RatisConfig(
                                "a",
                                directory,
                                "127.0.0.1",
                                taken.getLocalPort(),
                                1024,
                                1,
                                Duration.ofMillis(100),
                                Optional.empty()),
                        new NioDisk())) {
            assertThatThrownBy(() -> node.start(SingleReplica.CLUSTER))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("127.0.0.1:" + taken.getLocalPort());
            assertThat(node.isStarted()).isFalse();
        }
    }
}
