package io.mq.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ContextCommandTest extends WithRecordingNode {

    private Path file;

    @BeforeEach
    void useContext() throws IOException {
        Files.writeString(mq.home().resolve("token"), "mq_secret");
        mq.run("context add prod --use --token-file token --server " + url + "/prod")
                .ok();
        mq = mq.with("MQ_SERVER", "");
        file = mq.home().resolve(".config/mq/contexts.json");
    }

    @Test
    void secretIsUsedAndNeverShown() throws IOException {
        mq.run("access me").ok();

        assertThat(authorizationHeaders).containsExactly("Bearer mq_secret");
        assertThat(mq.run("context list --json").ok()).contains("prod").doesNotContain("mq_secret");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
    }

    @ParameterizedTest
    @ValueSource(strings = {"pw ", "pw \n", "\ufeffpw \r\n", "pw \n\n", "pw \r\n\r\n"})
    void passwordFileHoldsWhatWasTyped(String content) throws IOException {
        Path password = Files.writeString(mq.home().resolve("password"), content);

        mq.run("context add prod --user al --password-file " + password).ok();

        assertThat(file).content().contains("\"secret\":\"pw \"");
    }

    @Test
    void savedSecretIsNotSentToAnotherServer() {
        mq.run("access me --server " + url).ok();
        mq.with("MQ_SERVER", url).run("access me").ok();
        mq.run("context add prod --server " + url).ok();
        mq.run("access me").ok();

        assertThat(authorizationHeaders).isEmpty();
    }

    @Test
    void selectedContextAppliesToItsOwnAddress() {
        mq.run("context add test --server " + url + "/test").ok();

        mq.with("MQ_CONTEXT", "test").run("access me --server " + url + "/prod").ok();
        assertThat(authorizationHeaders).isEmpty();

        mq.run("access me --server " + url + "/prod/").ok();
        mq.with("MQ_SERVER", url + "/prod").run("access me").ok();
        mq.run("context use test").ok();
        mq.with("MQ_CONTEXT", "prod").run("access me --server " + url + "/prod").ok();
        assertThat(authorizationHeaders).hasSize(3).containsOnly("Bearer mq_secret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"access me", "access me --token-file token", "login"})
    void contextKeepsItsCaIfItsAddressIsGiven(String command) throws IOException {
        String address = url.replace("http:", "https:");
        Files.writeString(file, """
                {"current": "p", "contexts": {"p": {"server": "%s", "ca": "%s", "secret": "mq_secret"}}}""".formatted(address, mq.home().resolve("deleted-ca.pem")));

        assertThat(mq.with("MQ_SERVER", address).run(command).errors()).contains("deleted-ca.pem");
    }

    @Test
    void precedenceIsOptionThenEnvironmentThenCurrentContext() {
        mq.run("context add test --server " + url + "/test").ok();

        mq.with("MQ_CONTEXT", "test").run("cluster describe").ok();
        mq.with("MQ_SERVER", url).run("--context prod cluster describe").ok();

        assertThat(requests).containsExactly("GET /test/api/v1/cluster", "GET /prod/api/v1/cluster");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cluster drain n1",
                "cluster remove n1",
                "topic delete t",
                "topic shred t",
                "message cancel t 1-0.3-0",
                "group delete g",
                "group seek g --to latest",
                "group skip g t -m 0:1",
                "user delete al",
                "dead-letters discard g t --all"
            })
    void destructiveCommandsNameTheContext(String command) {
        String target = url + "/prod (context prod)";
        responder = request -> "{\"changed\": 1}";

        assertThat(mq.onTerminal().run(command, "\n").failed(1)).contains(target + "? [y/N]");
        assertThat(requests).allMatch(request -> request.startsWith("GET") || request.matches(".*dryRun\\W+true.*"));
        assertThat(mq.run(command).failed(0)).contains(target);
        assertThat(mq.onTerminal().run(command + " --yes").failed(0)).contains(target);
        mq.onTerminal().run(command, "y\n").ok();
    }

    @Test
    void mistypedContextFailsWithoutSendingRequest() {
        assertThat(mq.run("status --context prdo").failed(2)).contains("the closest match is 'prod'");
        assertThat(requests).isEmpty();
    }

    @Test
    void corruptContextFileIsReportedAndNotOverwritten() throws IOException {
        Files.writeString(file, "{\"contexts\":");

        assertThat(mq.run("context add other").failed(1)).contains(file + " is not valid JSON");
        assertThat(file).hasContent("{\"contexts\":");
    }
}
