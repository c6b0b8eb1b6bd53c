package io.mq.system.cli;

import io.mq.cli.TestShell;
import io.mq.cli.shell.Json;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/**
 * Base class of the CLI tests that use the node started by {@link CommandLineIT}. Each test gets its own home
 * directory, and a unique name for its topic and group.
 */
abstract class WithNode {

    final String url;
    TestShell mq;
    String name;

    WithNode(String url) {
        this.url = url;
    }

    @BeforeEach
    void enter(@TempDir Path home, TestInfo test) {
        mq = TestShell.in(home, url);
        name = test.getTestMethod().orElseThrow().getName()
                + Integer.toHexString(test.getDisplayName().hashCode());
    }

    /** Runs a command line, in which {@code NAME} is replaced by this test's name. */
    TestShell.Result run(String line) {
        return run(line, "");
    }

    TestShell.Result run(String line, String input) {
        return mq.run(line.replace("NAME", name), input);
    }

    Json json(String line) {
        return Json.parse(run(line + " --json").ok()).orElseThrow();
    }

    void topicWith(String lines) {
        run("topic create NAME").ok();
        run("publish NAME", lines).ok();
    }

    Path file(String path) {
        return mq.home().resolve(path);
    }

    static String numbers(int count) {
        return IntStream.range(0, count).mapToObj(number -> number + "\n").collect(Collectors.joining());
    }

    static ConditionFactory awaitWithTimeout() {
        return Awaitility.await()
                .atMost(Duration.ofSeconds(90))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50));
    }
}
