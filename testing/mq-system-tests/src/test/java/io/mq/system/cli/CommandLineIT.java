package io.mq.system.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.cli.TestShell;
import io.mq.cli.shell.PrivateFiles;
import io.mq.testkit.process.Login;
import io.mq.testkit.process.SecuredDirectory;
import io.mq.testkit.process.ServerOptions;
import io.mq.testkit.process.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the CLI against one real node. The node encrypts its data, and accepts clients with or without TLS and
 * authentication.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class CommandLineIT {

    private static ServerProcess node;
    private static Login administrator;
    private static String plainUrl;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        Path keys = directory.resolve("master.key");
        PrivateFiles.write(keys, "0123456789abcdef".repeat(4) + "\nspare " + "fedcba9876543210".repeat(4) + "\n");
        ServerOptions options = ServerOptions.in(directory)
                .with("mq.tls.accept-plain", "true")
                .with("mq.access.sign-in", "optional")
                .with("mq.retention.interval", "500ms")
                .with("mq.store.url", "file:" + Files.createDirectory(directory.resolve("store")))
                .with("mq.encryption.master-key-file", keys.toString());
        administrator = SecuredDirectory.secure(options);
        node = ServerProcess.start(options);
        plainUrl = "http://127.0.0.1:" + URI.create(node.httpUrl()).getPort();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    /**
     * JUnit runs this test before the nested classes. The node is therefore still empty, as the examples in the CLI
     * reference assume.
     */
    @Test
    void cliExamplesBehaveAsDocumented(@TempDir Path home) throws Exception {
        Examples examples = new Examples(TestShell.in(home, plainUrl), plainUrl);

        assertThat(examples.run(Path.of("../../docs/reference/cli.md"))).isGreaterThan(70);
        assertThat(examples.run(Path.of("../../docs/how-to/use-the-command-line.md")))
                .isGreaterThan(20);
    }

    @Nested
    class Messages extends MessageTests {
        Messages() {
            super(plainUrl);
        }
    }

    @Nested
    class Exports extends ExportTests {
        Exports() {
            super(plainUrl);
        }
    }

    @Nested
    class Ranges extends RangeTests {
        Ranges() {
            super(plainUrl);
        }
    }

    @Nested
    class Backup extends BackupTests {
        Backup() {
            super(plainUrl);
        }
    }

    @Nested
    class Processes extends ProcessTests {
        Processes() {
            super(plainUrl, node.grpcAddress());
        }
    }

    @Nested
    class SignedIn extends WithNode {
        SignedIn() {
            super(plainUrl.replace("http:", "https:"));
        }

        @Test
        void contextAuthenticatesOverTlsForRestAndGrpc() throws IOException {
            String trust = " --server %s --ca '%s'"
                    .formatted(url, administrator.authorities().orElseThrow());
            mq = mq.with("MQ_SERVER", "");
            run("context add admin --use --user admin --password-file '"
                            + administrator.secret().orElseThrow() + "'" + trust)
                    .ok();
            topicWith("by password\n");
            Files.writeString(
                    file("token"),
                    json("access create-token job --only 'publish topic:NAME'").text("secret"));
            run("context add job --token-file token" + trust).ok();

            run("publish NAME --context job", "by token\n").ok();

            assertThat(run("consume NAME --exit --context job").failed(1)).contains("consume");
            assertThat(run("consume NAME --exit").ok()).isEqualTo("by password\nby token\n");
        }
    }
}
