package io.mq.core.broker;

import static io.mq.core.error.ExpectedErrors.type;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mq.core.config.ClusterSettings;
import io.mq.core.config.Configuration;
import io.mq.core.config.KafkaSettings;
import io.mq.core.config.NodeSettings;
import io.mq.core.config.SocketAddresses.HostAndPort;
import io.mq.core.error.StartupException;
import io.mq.core.file.NioDisk;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PreflightTest {

    private static final String HOST = "127.0.0.1";

    @Test
    void reportsThePortsOfAllListenersForTheLauncherToReserve() {
        Map<String, String> settings =
                Map.of(KafkaSettings.ADDR.key(), HOST + ":9092", ClusterSettings.ADDR.key(), HOST + ":7800");
        Configuration configuration =
                Configuration.read(settings.keySet(), key -> Optional.ofNullable(settings.get(key)));

        assertThat(Preflight.listenerPorts(configuration)).isEqualTo("50051,9092,7800,7801");
    }

    @Test
    void refusesForgottenSignInUnlessALibraryMayHaveAnIdentityStore(@TempDir Path data) throws IOException {
        Map<String, String> settings = Map.of(
                NodeSettings.DATA_DIR.key(), data.toString(),
                NodeSettings.ADDR.key(), HOST + ":0",
                NodeSettings.HTTP_ADDR.key(), HOST + ":0");
        Configuration configuration =
                Configuration.read(settings.keySet(), key -> Optional.ofNullable(settings.get(key)));
        assertThat(Preflight.run(configuration, false, line -> {})).isNotEmpty();

        SignInGuard.mark(new NioDisk(), data);

        assertThat(Preflight.run(configuration, true, line -> {})).isNotEmpty();
        assertThatThrownBy(() -> Preflight.run(configuration, false, line -> {}))
                .hasMessageContaining("sign-in is not configured");
    }

    @Test
    void requiresExactlyTwoFreeClusterPorts() {
        // The OS assigns a port N, and the test needs N - 1 and N - 2 to be free. Retry if another process is using
        // either port.
        await().ignoreExceptionsMatching(type(StartupException.class)).untilAsserted(() -> {
            try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                int port = taken.getLocalPort();
                Preflight.requireClusterPortsFree(new HostAndPort(HOST, port - 2));
                assertThatThrownBy(() -> Preflight.requireClusterPortsFree(new HostAndPort(HOST, port - 1)))
                        .hasMessageContaining("cannot listen for other nodes on %s:%d", HOST, port);
            }
        });
    }
}
