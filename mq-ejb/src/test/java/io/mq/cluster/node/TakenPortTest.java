package io.mq.cluster.node;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.error.StartupException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a Raft port that is already in use is detected before Ratis starts, because Ratis would terminate the
 * process.
 */
@Tag("slow")
class TakenPortTest {

    @TempDir
    private Path directory;

    @Test
    void nodeDoesNotStartWhenRaftPortIsInUse() throws IOException {
        try (LocalCluster cluster = LocalCluster.of("n1");
                ServerSocket taken = new ServerSocket(cluster.logPort("n1"), 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(() -> cluster.start("n1", directory))
                    .isInstanceOf(StartupException.class)
                    .hasMessageContaining("127.0.0.1:" + taken.getLocalPort());
        }
    }
}
