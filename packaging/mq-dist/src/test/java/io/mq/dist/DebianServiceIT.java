package io.mq.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import io.mq.dist.Shell.Job;
import io.mq.testkit.process.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the service of the Debian package. The service runs as a secured cluster node, because the test checks the
 * monitoring queries, and such a node exposes the most metrics.
 */
class DebianServiceIT {
    /** A leader reports this metric for each follower. The test adds it because its node has no followers. */
    private static final String FOLLOWER_METRIC = "mq_shard_lag_entries{node=\"n2\",shard=\"0\"} 0\n";

    private Shell shell;
    private Path root;
    private DebianRoot debian;

    @BeforeEach
    void install(@TempDir Path home) throws IOException {
        shell = new Shell(home);
        root = home.resolve("root");
        debian = DebianRoot.prepare(shell, root);
        debian.install();
    }

    @Test
    void serviceIsSecuredUsedMonitoredAndStopped() throws IOException {
        configure();
        secure();
        try (Job service = debian.startService()) {
            service.awaitReady();
            // Queue groups are enabled by "cluster upgrade". Retry that command, because it fails until the node is the
            // leader.
            await().atMost(Shell.TIMEOUT)
                    .pollInterval(Duration.ofSeconds(1))
                    .untilAsserted(() -> shell.run("admin cluster upgrade --yes"));
            shell.run("admin topic create jobs; admin group create workers --queue; admin publish jobs hello");
            assertThat(shell.run("admin consume jobs --group workers --count 1"))
                    .isEqualTo("hello\n");

            assertMonitoringQueriesMatchMetrics();

            service.process().destroy();
            assertThat(service.end().status()).isZero();
        }
        assertThat(root.resolve("var/lib/mq/data/runtime")).isNotEmptyDirectory();
        shell.run("mq inspect");
    }

    @Test
    void packageFollowsDebianFileLayout() throws IOException {
        assertThat(shell.run("cd root; find etc -type f | sed 's,^,/,' | sort"))
                .isEqualTo(shell.run("cat DEBIAN/conffiles"));
        assertThat(shell.run("cd root; md5sum -c ../DEBIAN/md5sums"))
                .contains(
                        "bash-completion/completions/mq: OK",
                        "zsh/vendor-completions/_mq: OK",
                        "mq.fish: OK",
                        "doc/mq/copyright: OK");
        Manual.assertLinksResolve(root.resolve("usr/share/doc/mq"));
    }

    private void configure() throws IOException {
        int port = Ports.freeInARow(4);
        Files.writeString(
                root.resolve("etc/mq/mq.properties"),
                """
                mq.http-addr = 127.0.0.1:%d
                mq.addr = 127.0.0.1:%d
                mq.cluster.addr = 127.0.0.1:%d
                mq.node-id = n1
                """.formatted(port, port + 1, port + 2),
                StandardOpenOption.APPEND);
        shell.run("echo $QUICK_COMPILER >>root/etc/mq/jvm.options");
        shell.export("MQ_SERVER", "https://127.0.0.1:" + port);
    }

    private void secure() throws IOException {
        shell.export("PASSWORD", member(shell.run("mq secure --json"), "password"));
        shell.run("echo $PASSWORD >password; cp root/var/lib/mq/data/security/ca.pem .");
        shell.define("admin", "exec mq \"$@\" --ca ca.pem --user admin --password-file password");
    }

    private void assertMonitoringQueriesMatchMetrics() throws IOException {
        shell.export(
                "TOKEN",
                member(shell.run("admin access create-token prometheus --only 'describe cluster' --json"), "secret"));
        Metrics metrics = new Metrics(FOLLOWER_METRIC
                + shell.run("curl -fsS --noproxy '*' --cacert ca.pem --oauth2-bearer $TOKEN $MQ_SERVER/metrics"));

        for (String file : List.of("grafana-dashboard.json", "prometheus-alerts.yml")) {
            assertThat(Query.allIn(root.resolve("usr/share/mq/server-config/monitoring")
                            .resolve(file)))
                    .hasSizeGreaterThan(10)
                    .allSatisfy(query -> assertThat(metrics.missingFor(query)).isEmpty());
        }
    }

    private static String member(String json, String name) {
        return JsonParser.parseString(json).getAsJsonObject().get(name).getAsString();
    }
}
