package io.mq.system.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.batch.Compression;
import io.mq.cli.TestShell;
import io.mq.client.Message;
import io.mq.client.MqClient;
import io.mq.client.ProducerConfig;
import io.mq.system.TcpProxy;
import io.mq.testkit.process.ServerOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that need a real CLI process: broken pipes, signals, a terminal and shell completion. */
abstract class ProcessTests extends WithNode {

    private final List<ProcessHandle> started = new ArrayList<>();
    private final String grpcAddress;

    ProcessTests(String url, String grpcAddress) {
        super(url);
        this.grpcAddress = grpcAddress;
    }

    /**
     * Installs an {@code mq} script that runs the CLI with default signal handling. A build that runs in the background
     * may ignore SIGINT or SIGHUP, and the CLI process would otherwise inherit that.
     */
    @BeforeEach
    void install() throws IOException {
        Files.writeString(file("mq"), "#!/bin/sh\nexec env --default-signal " + CliJar.command());
        Files.setPosixFilePermissions(file("mq"), PosixFilePermissions.fromString("rwx------"));
    }

    @AfterEach
    void endProcesses() {
        started.forEach(process -> process.descendants().forEach(ProcessHandle::destroyForcibly));
        started.forEach(ProcessHandle::destroyForcibly);
    }

    private Process bash(String script) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("bash", "-o", "pipefail", "-c", script.replace("NAME", name))
                .directory(mq.home().toFile())
                .redirectError(file("errors").toFile());
        builder.environment().clear();
        builder.environment()
                .putAll(mq.with("PATH", mq.home() + ":" + System.getenv("PATH")).environment());
        Process process = builder.start();
        started.add(process.toHandle());
        return process;
    }

    /** Asserts the exit status of a process, and returns its standard error output. */
    private String awaitExit(Process process, int status) throws IOException {
        awaitWithTimeout().until(() -> !process.isAlive());
        return new TestShell.Result(process.exitValue(), new byte[0], Files.readString(file("errors"))).failed(status);
    }

    private static void signal(String signal, Process process) throws IOException {
        assertThat(new ProcessBuilder("sh", "-c", "kill -" + signal + " " + process.pid())
                        .start()
                        .onExit()
                        .join()
                        .exitValue())
                .isZero();
    }

    private static void type(Process process, String text) throws IOException {
        process.getOutputStream().write(text.getBytes(UTF_8));
        process.getOutputStream().flush();
    }

    private void awaitIn(String path, String text) {
        awaitWithTimeout()
                .untilAsserted(() -> assertThat(file(path)).content(UTF_8).contains(text));
    }

    @Test
    void consumeExitsSilentlyOnBrokenPipe() throws IOException {
        topicWith(numbers(200_000));

        assertThat(awaitExit(bash("mq consume NAME | head -1 > out"), 141)).isEmpty();
        assertThat(file("out")).hasContent("0");
    }

    @Test
    void messageStaysUnconsumedAfterBrokenPipeOrFullDisk() throws IOException {
        topicWith("a\n");
        Process unread = bash("read go; exec mq consume NAME --queue NAME");
        unread.getInputStream().close();
        type(unread, "\n");

        assertThat(awaitExit(unread, 141)).contains("the output was closed; 0 messages acknowledged");
        assertThat(awaitExit(bash("mq consume NAME -g NAME-log > /dev/full"), 1))
                .contains("No space left");
        assertThat(json("consume NAME -g NAME -n 1").number("attempt")).isOne();
        assertThat(run("consume NAME -g NAME-log -e").ok()).isEqualTo("a\n");
    }

    @Test
    void ctrlCDropsPartialLineAndReportsLastPublishedLine() throws IOException {
        run("topic create NAME").ok();
        Process publish = bash("exec mq publish NAME");
        type(publish, "a\nb\nhalf a li");
        awaitWithTimeout().until(() -> json("topic describe NAME").number("messages") == 2);

        signal("INT", publish);

        assertThat(awaitExit(publish, 130))
                .isEqualTo("mq: stopped; all messages up to line 2 were published, and no later ones\n");
        assertThat(run("consume NAME -e").ok()).isEqualTo("a\nb\n");
    }

    @Test
    void tailFollowsUntilCtrlC() throws IOException {
        topicWith("old\n");
        Process tail = bash("exec mq tail NAME > out");
        awaitIn("out", "old\n");
        run("publish NAME new").ok();
        awaitIn("out", "old\nnew\n");

        signal("INT", tail);

        assertThat(awaitExit(tail, 130)).isEqualTo("mq: stopped\n");
    }

    @Test
    void sigtermLetsTheRunningCommandFinish() throws IOException {
        topicWith("a\n");

        String errors = awaitExit(
                bash("exec mq consume NAME -g NAME --exec 'kill $PPID; sleep 0.2; kill $PPID; sleep 0.3; cat' > out"),
                143);

        assertThat(errors).contains("stopped; 1 message acknowledged");
        assertThat(file("out")).hasContent("a");
        assertThat(json("group why NAME NAME 0").text("state")).isEqualTo("done");
    }

    @Test
    void closingTerminalCommitsPrintedMessagesAndExits() throws IOException {
        topicWith("red \033[31m\n");
        Process terminal = bash("exec script -qc 'exec mq consume NAME -g NAME 2> said' /dev/null > screen");
        awaitIn("screen", "red \\u001b[31m");
        started.addAll(terminal.descendants().toList());

        signal("KILL", terminal);

        awaitIn("said", "stopped; group '" + name + "' advanced by 1 message");
        assertThat(json("group describe NAME").number("lag")).isZero();
    }

    @Test
    void logGroupOutlastsAnOutageDuringItsCommit() throws IOException {
        topicWith("a\nb\n");
        run("consume NAME -g NAME -n 1").ok();
        try (TcpProxy proxy = new TcpProxy(grpcAddress)) {
            Process consume = bash("exec mq consume NAME -g NAME -n 1 --grpc " + proxy.address()
                    + " --exec 'cat > out; until [ -e go ]; do sleep 0.1; done'");
            awaitIn("out", "b");

            proxy.set(TcpProxy.Mode.FROZEN);
            Files.createFile(file("go"));
            // A commit times out after 10 s.
            awaitWithTimeout()
                    .during(Duration.ofSeconds(12))
                    .failFast(() -> !consume.isAlive())
                    .until(() -> true);
            proxy.set(TcpProxy.Mode.UP);

            awaitExit(consume, 0);
        }
    }

    /** {@code /dev/null} stands in for a read-only or noexec directory, which only root can mount. */
    @Test
    void zstdWorksWithoutAUsableTemporaryDirectoryOrSaysWhatToDo() throws IOException {
        String text = "a".repeat(10_000);
        run("topic create NAME").ok();
        try (MqClient client = MqClient.forAddresses(List.of(grpcAddress)).build()) {
            client.producer(ProducerConfig.builder(name)
                            .compression(Compression.ZSTD)
                            .build())
                    .send(Message.of(text))
                    .join();
        }

        awaitExit(bash("JVM='-Djava.io.tmpdir=/dev/null -Dmq.cache=.' mq consume NAME -e > out"), 0);
        assertThat(file("out")).hasContent(text);

        assertThat(awaitExit(bash("JVM=-Djava.io.tmpdir=/dev/null mq consume NAME -e"), 1))
                .contains("mq: these messages need a native compression library", "-Djava.io.tmpdir=DIR");
    }

    @Test
    void bashCompletesTopicAfterServerOption() throws IOException {
        run("topic create NAME-whole").ok();
        Files.writeString(file("mq.bash"), run("completion bash").ok());

        awaitExit(
                bash(". mq.bash; COMP_LINE=\"mq tail --server=$MQ_SERVER NAME\"; COMP_POINT=${#COMP_LINE};"
                        + " _mq; echo \"${COMPREPLY[@]}\" > out"),
                0);

        assertThat(file("out")).hasContent(name + "-whole");
    }

    @Test
    void topicListUsesClassArchiveAndLoadsNoGrpcClasses() throws IOException {
        awaitExit(bash("JVM=-Xlog:class+load:file=classes mq topic list > out"), 0);

        assertThat(file("classes"))
                .content()
                .contains("RestClient source: shared objects file")
                .doesNotContain("io.grpc.", "GroupCommand$");
    }

    @Test
    void serverJarRunsCliCommands() throws IOException {
        run("topic create NAME").ok();

        awaitExit(
                bash("'%s' -XX:TieredStopAtLevel=1 -jar '%s' topic list --names > out"
                        .formatted(CliJar.JAVA, ServerOptions.in(mq.home()).jar())),
                0);

        assertThat(file("out")).content().contains(name);
    }
}
