package io.mq.system.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.cli.TestShell;
import io.mq.cli.shell.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests publishing, consuming and {@code --exec}. */
abstract class MessageTests extends WithNode {

    private static final String HOSTILE =
            "\033[2J\033]0;title\007\u009b1m\r\b\u202e\u200f<script>=SUM(A1)$(touch owned)";

    MessageTests(String url) {
        super(url);
    }

    @Test
    void everyByteSurvivesACopyAsJson() {
        byte[] bytes = new byte[100_000];
        new Random(23).nextBytes(bytes);
        run("topic create NAME -p 3").ok();
        run("topic create NAME-copy").ok();
        mq.run("publish " + name + " --whole -p 2 -k ключ -H a=b=c", bytes).ok();
        run("publish NAME '' -p 2").ok();

        run("publish NAME-copy --json", run("consume NAME -p 2 -e --json").ok()).ok();

        assertThat(run("message get NAME-copy 0").bytes()).isEqualTo(bytes);
        assertThat(run("consume NAME-copy -e -f '%k %h %S;'").ok()).isEqualTo("ключ a=b=c 100000;  0;");
    }

    @Test
    void argumentsAreNotExpanded() throws IOException {
        String text = "@" + Files.writeString(file("private"), "content");
        run("topic create NAME").ok();

        run("publish NAME '" + text + "' -k ${sys:user.home}").ok();
        run("publish NAME -- --help").ok();

        assertThat(run("tail NAME -e -K ,").ok()).isEqualTo("${sys:user.home}," + text + "\n,--help\n");
    }

    @Test
    void controlCharactersAreEscapedOnTerminalButNotInPipe() {
        String payload = HOSTILE + "x".repeat(5_000_000);
        run("topic create NAME").ok();
        run(
                        "publish NAME --json",
                        Json.of("key", HOSTILE).with("payload", payload).with("headers", Map.of(HOSTILE, HOSTILE))
                                + "\n")
                .ok();
        run("consume NAME -g NAME -n 1 --exec 'printf %s \"$MQ_KEY\" > key; exit 65'")
                .ok();
        awaitWithTimeout().until(() -> !run("dlq export NAME").ok().isEmpty());

        for (String command : List.of(
                "consume NAME -e -f '%k %h %s'",
                "tail NAME -e",
                "message get NAME 0",
                "message search NAME",
                "dlq list NAME",
                "topic create '" + HOSTILE + "'")) {
            TestShell.Result result =
                    new TestShell(mq.home(), mq.environment(), "1").run(command.replace("NAME", name));
            assertPlain(result.output() + result.errors());
            assertThat(result.bytes().length).isLessThan(100_000);
        }
        String exported = run("dlq export NAME").ok();
        assertPlain(exported);
        assertThat(Json.parse(exported).orElseThrow().text("payload")).isEqualTo(payload);
        assertThat(run("consume NAME -e").ok()).isEqualTo(payload + "\n");
        assertThat(file("key")).content(UTF_8).endsWith("$(touch owned)");
        assertThat(file("owned")).doesNotExist();
    }

    private static void assertPlain(String printed) {
        assertThat(printed).contains("[2J").doesNotContainPattern("[[\\p{Cc}\\p{Cf}]&&[^\n]]");
    }

    @Test
    void tailWarnsWhenOlderMessagesAreOmitted() {
        topicWith("old\n");
        run("publish NAME", "x".repeat(3_000_000)).ok();

        assertThat(run("tail NAME -e").failed(0)).contains("1 older message", "mq message search");
        assertThat(run("tail NAME -e -n 1").failed(0)).isEmpty();
    }

    @Test
    void invalidLineRejectsWholeFileButOnlyRestOfPipe() throws IOException {
        String lines = "{\"payload\": {\"id\": 1.50}}\r\n\r\n{\"paylaod\": 2}\r\n{\"payload\": 3}\r\n";
        Files.writeString(file("lines"), lines);
        run("topic create NAME").ok();

        assertThat(run("publish NAME --json -f lines").failed(1))
                .contains("line 3", "'payload'", "nothing was published");
        assertThat(run("publish NAME --json", lines).failed(1))
                .contains("line 3", "all messages up to line 1 were published");
        assertThat(run("consume NAME -e").ok()).isEqualTo("{\"id\":1.50}\n");
    }

    @Test
    void publishReportsRejectedLineAndPublishedCount() {
        run("topic create NAME --message-bytes-max 100").ok();

        assertThat(run("publish NAME", "a\nb\n" + "c".repeat(2000) + "\n").failed(1))
                .contains("line 3: ")
                .containsAnyOf("published: 2, not published: 1, unknown: 0", "all messages up to line 2");
        assertThat(run("consume NAME -e").ok()).isEqualTo("a\nb\n");
    }

    @Test
    void mistypedNameFailsAndSuggestsClosestMatch() {
        run("topic create NAME").ok();
        run("group create NAME").ok();

        assertThat(run("publish NAMEs text").failed(1)).contains("the closest match is '" + name + "'");
        assertThat(run("group seek NAMEs NAME --to 0").failed(1)).contains("there is no group");
    }

    @Test
    void createNeverChangesTheKindOfAGroup() {
        run("topic create NAME").ok();
        run("group create NAME").ok();
        run("group create NAME --filter 'n = 1'").ok();

        assertThat(run("group create NAME --queue").failed(1)).contains("mq group alter " + name + " --queue");
        assertThat(run("consume NAME --queue NAME -e").failed(1)).contains("read it with --group");
        assertThat(json("group describe NAME").text("ackMode")).isEqualTo("LOG");

        run("group alter NAME --queue").ok();
        run("group create NAME --max-attempts -1").ok();
        run("group alter NAME --max-attempts 2").ok();
        assertThat(run("group create NAME").failed(1)).contains("is a queue group");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--group", "--queue"})
    void groupAdvancesOnlyPastPrintedMessages(String kind) {
        String consume = "consume NAME " + kind + " NAME ";
        run("topic create NAME").ok();
        assertThat(run(consume + "--exit").ok()).isEmpty();
        run("publish NAME", numbers(2000)).ok();

        String first = run(consume + "--count 3").ok();

        assertThat(first).isEqualTo(numbers(3));
        assertThat((first + run(consume + "--exit").ok()).lines().sorted())
                .isEqualTo(numbers(2000).lines().sorted().toList());
        assertThat(run(consume + "--timeout 100ms").ok()).isEmpty();
    }

    @Test
    void exitOptionDoesNotWaitForFilteredOrExpiredMessages() {
        run("topic create NAME -p 2 --ttl 1d").ok();
        run("publish NAME wanted -p 0 -H n=1").ok();
        run("publish NAME other -p 0").ok();
        run("publish NAME expired -p 0 --ttl 1ms").ok();
        run("group create NAME --filter 'n = 1'").ok();
        awaitWithTimeout().until(() -> run("message get NAME 2").errors().contains("has expired"));

        assertThat(run("consume NAME -e").ok()).isEqualTo("wanted\nother\n");
        assertThat(run("consume NAME -e -g NAME").ok()).isEqualTo("wanted\n");
        assertThat(List.of("-g NAME", "--from latest", "--from 99", "--from 2200-01-01T00:00Z", "-p 1"))
                .allSatisfy(where ->
                        assertThat(run("consume NAME -e " + where).ok()).isEmpty());
    }

    @Test
    void execExitStatusDeterminesSettlement() {
        run("topic create NAME").ok();
        run("publish NAME -H trace-id=t", "0\n65\n3\n").ok();
        run("group create NAME --max-attempts 2 --backoff 100ms").ok();

        run("consume NAME -g NAME -e --concurrency 2 --exec 'echo $MQ_OFFSET$MQ_HEADER_TRACE_ID$MQ_ATTEMPT >> runs;"
                        + " exit $(cat)'")
                .ok();

        assertThat(file("runs")).content().hasLineCount(4).contains("0t1", "1t1", "2t1", "2t2");
        awaitWithTimeout()
                .untilAsserted(() -> assertThat(json("dlq list NAME").objects("messages"))
                        .extracting(dead -> dead.text("cause") + ", " + dead.text("reason"))
                        .containsExactlyInAnyOrder("rejected, exit status 65", "attempts_exhausted, exit status 3"));
        assertThat(json("dlq discard NAME -m 0:1").number("changed")).isOne();
        assertThat(json("dlq redrive NAME --reason 'exit status 3'").number("redriven"))
                .isOne();
        assertThat(run("dlq discard NAME -m 0:2").failed(1)).contains("nothing was discarded");
    }

    @Test
    void missingExecCommandDoesNotCountAsAttempt() {
        topicWith("a\n");

        assertThat(run("consume NAME -g NAME --exec './missing 2>/dev/null'").failed(1))
                .contains("cannot be run");
        assertThat(json("consume NAME -g NAME -n 1").number("attempt")).isOne();
    }

    @Test
    void logGroupDoesNotCommitFailedMessage() {
        topicWith("0\n7\n0\n");
        run("group create NAME").ok();

        assertThat(run("consume NAME -g NAME --exec 'exit $(cat)'").failed(1)).contains("message 0:1: exit status 7");
        assertThat(run("consume NAME -g NAME -e").ok()).isEqualTo("7\n0\n");
    }
}
