package io.mq.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.mq.core.config.Settings;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class AccessCommandTest {

    private final ByteArrayOutputStream errors = new ByteArrayOutputStream();
    private final List<String> asked = new ArrayList<>();

    private HttpServer node;

    @BeforeEach
    void start() throws IOException {
        node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        node.createContext("/", exchange -> {
            String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            asked.add((exchange.getRequestMethod() + " " + exchange.getRequestURI() + " " + body).strip());
            exchange.sendResponseHeaders(201, -1);
            exchange.close();
        });
        node.start();
    }

    @AfterEach
    void stop() {
        node.stop(0);
    }

    private int access(String... arguments) {
        CommandLine command = ServerCommand.commandLine(new SettingOptions(Settings.options()));
        command.setErr(new PrintWriter(errors, true, StandardCharsets.UTF_8));
        List<String> all = new ArrayList<>(
                List.of("access", "--url=http://127.0.0.1:" + node.getAddress().getPort()));
        all.addAll(List.of(arguments));
        return command.execute(all.toArray(String[]::new));
    }

    @Test
    void nameAloneIsAUserAndATopic() {
        assertThat(access("allow", "alice", "publish,describe", "orders.*")).isZero();
        assertThat(access("deny", "role:intern", "all", "group:billing")).isZero();
        assertThat(access("why", "alice", "publish", "orders")).isZero();

        assertThat(asked)
                .containsExactly(
                        "POST /api/v1/access/rules {\"user\":\"alice\",\"effect\":\"allow\",\"operations\":[\"publish\",\"describe\"],\"resource\":\"topic:orders.*\"}",
                        "POST /api/v1/access/rules {\"role\":\"intern\",\"effect\":\"deny\",\"operations\":[\"all\"],\"resource\":\"group:billing\"}",
                        "GET /api/v1/access/why?user=alice&operation=publish&resource=topic%3Aorders");
    }

    @Test
    void passwordComesFromAFileWithoutItsLineEnd(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("password"), "pass \"word\" \r\n");
        assertThat(access("add-user", "Zoë", "--role", "publisher,viewer", "--new-password-file", file.toString()))
                .isZero();

        assertThat(asked)
                .containsExactly(
                        "POST /api/v1/access/users {\"name\":\"Zoë\",\"roles\":[\"publisher\",\"viewer\"],\"password\":\"pass \\\"word\\\" \"}");
    }

    @Test
    void nobodyIsAskedWhereTheCommandIsWrong() {
        assertThat(access("delete-user", " ")).isEqualTo(2);
        assertThat(access("set-password", "alice", "--new-password-file", "/none"))
                .isEqualTo(2);

        assertThat(asked).isEmpty();
        assertThat(errors.toString(StandardCharsets.UTF_8)).contains("A name is empty", "cannot be read");
    }

    @Test
    void whatJsonHasAMeaningForIsEscaped() {
        assertThat(Json.of(Map.of("a\"", List.of("\\", "\n", "é 😀"))))
                .isEqualTo("{\"a\\\"\":[\"\\\\\",\"\\u000a\",\"é 😀\"]}");
    }

    @Test
    void quotaHasOnlyTheBoundsThatAreGiven() {
        assertThat(access("set-quota", "role:job", "--publish-messages=50", "--topics=0"))
                .isZero();

        assertThat(asked)
                .containsExactly("PUT /api/v1/access/quotas {\"role\":\"job\",\"publishMessages\":50,\"topics\":0}");
    }
}
