package io.mq.core.error;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.ref.Reference;
import java.net.http.HttpClient;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DeploymentTest {

    @Test
    void stoppedHttpClientLeavesNoThreadEvenIfItIsStillReachable() {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        HttpClient client = HttpClient.newHttpClient();
        List<Thread> started = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !before.contains(thread) && thread.getName().startsWith("HttpClient"))
                .toList();
        assertThat(started).isNotEmpty();

        Deployment.stop(client);

        try {
            await().until(() -> started.stream().noneMatch(Thread::isAlive));
        } finally {
            Reference.reachabilityFence(client);
        }
    }
}
