package io.mq.cluster.node;

import static io.mq.cluster.node.LocalCluster.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.core.broker.SignInGuard;
import io.mq.core.config.Configuration;
import io.mq.core.file.NioDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ForgottenNodeTest {

    @Test
    void openMemberOfASecuredClusterReportsItAndDoesNotStartAgain(@TempDir Path directory) throws IOException {
        try (LocalCluster cluster = LocalCluster.of("n1", "n2")) {
            cluster.start("n1", directory.resolve("n1"));
            cluster.start("n2", directory.resolve("n2"));
            await().atMost(SOON).until(cluster.node("n2").clusterNode()::isMember);
            Configuration defaults = Configuration.read(List.of(), key -> Optional.empty());
            assertThat(SignInGuard.blocks(new NioDisk(), directory.resolve("n2"), defaults))
                    .isFalse();

            cluster.stop("n1");
            cluster.set("mq.access.sign-in", "required");
            cluster.start("n1", directory.resolve("n1"));

            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(cluster.node("n2")
                                    .broker()
                                    .status()
                                    .health()
                                    .problems())
                            .anyMatch(problem -> problem.contains("node 'n1' is secured")));
            assertThat(SignInGuard.blocks(new NioDisk(), directory.resolve("n2"), defaults))
                    .isTrue();
        }
    }
}
