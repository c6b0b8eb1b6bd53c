package io.mq.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.testkit.process.Login;
import io.mq.testkit.process.SecuredDirectory;
import io.mq.testkit.process.ServerOptions;
import io.mq.testkit.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores the recorded store of format 1 with the server jar, and starts a real node on the result. */
class RestoreIT {

    private static final Path FORMAT_1 =
            Path.of("../../broker/mq-core/src/test/resources/store-format-1").toAbsolutePath();
    private static final String KEY = "5a".repeat(32);

    @TempDir
    private Path directory;

    private String run(int status, String words) throws IOException {
        String java = ProcessHandle.current().info().command().orElse("java");
        ProgramRun run = ProgramRun.in(
                directory,
                "%s -XX:TieredStopAtLevel=1 -jar %s %s"
                        .formatted(java, ServerOptions.in(directory).jar(), words));
        assertThat(run.status()).as(run.output()).isEqualTo(status);
        return run.output();
    }

    @Test
    void restoredNodeStartsOnlySecuredAndHoldsRetention() throws Exception {
        assertThat(ProgramRun.in(directory, "cp -r " + FORMAT_1 + " store").status())
                .isZero();
        String url = "file:" + directory.resolve("store");
        ServerOptions options =
                ServerOptions.in(directory).with("mq.store.url", url).with("mq.encryption.master-key", KEY);

        assertThat(run(0, "snapshot list --store-url " + url)).hasLineCount(3);
        assertThat(run(
                        0,
                        "snapshot restore --store-url %s --data-dir %s --encryption-master-key %s"
                                .formatted(url, options.dataDirectory(), KEY)))
                .contains("mq secure", "mq server --store-url " + url)
                .doesNotContain(KEY);
        try (ServerProcess open = ServerProcess.launch(options)) {
            assertThat(open.awaitExit(ClusterServers.SOON)).contains(2);
            assertThat(open.errors()).contains("sign-in is not configured");
        }

        Login login = SecuredDirectory.secure(options);
        try (ServerProcess server = ServerProcess.start(options)) {
            assertThat(SecureIT.get(server, login, "/api/v1/access/users").body())
                    .contains("alice");
            assertThat(SecureIT.get(server, login, "/api/v1/topics/history/partitions/0/messages?offset=0")
                            .body())
                    .contains("YWFhYWFh");
            assertThat(SecureIT.get(server, login, "/health").body()).contains("on hold");
            SecureIT.change(server, login, "POST", "cluster/resume-retention", "");
            assertThat(SecureIT.get(server, login, "/health").body()).doesNotContain("on hold");
        }
    }
}
