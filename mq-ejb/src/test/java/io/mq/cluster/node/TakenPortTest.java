package io.mq.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mq.core.error.StartupException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a start fails, and stops the shards that it has opened, if the Raft port is already in use. */
@Tag("slow")
class TakenPortTest {

    @TempDir
    private Path directory;

    @Test
    void nodeDoesNotStartWhenRaftPortIsInUse() throws IOException {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        try (LocalCluster cluster = LocalCluster.of("n1");
                ServerSocket taken = new ServerSocket(cluster.logPort("n1"), 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(() -> cluster.start("n1", directory))
                    .isInstanceOf(StartupException.class)
                    .hasMessageContaining("127.0.0.1:" + taken.getLocalPort());
        }
        await().untilAsserted(() -> assertThat(Thread.getAllStackTraces().keySet())
                .filteredOn(thread -> thread.getName().startsWith("mq-"))
                .isSubsetOf(before));
    }
}
