package io.mq.web;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.cluster.Leadership;
import io.mq.web.RawHttp.Answer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ForeignHostTest {

    private static final String MESSAGES = "/api/v1/topics/orders/messages";
    private static final String FOREIGN = "Host: site.example:8080";
    private static final byte[] NONE = new byte[0];

    @TempDir
    private Path directory;

    @Test
    void foreignHostIsRefusedOnEveryPathAndChangesNothing() throws IOException {
        try (WebFixture leader = new WebFixture(directory.resolve("leader"), Leadership.ALONE);
                WebFixture follower = leader.follower(directory.resolve("follower"))) {
            RawHttp http = new RawHttp(leader.address());
            http.send(
                    "POST",
                    "/api/v1/topics",
                    "{\"name\": \"orders\"}".getBytes(UTF_8),
                    "Content-Type: application/json");

            for (WebFixture node : List.of(leader, follower)) {
                RawHttp page = new RawHttp(node.address());
                List<Answer> answers = List.of(
                        page.send("POST", MESSAGES, "foreign".getBytes(UTF_8), FOREIGN),
                        page.send(
                                "POST",
                                MESSAGES,
                                "foreign".getBytes(UTF_8),
                                FOREIGN,
                                "Origin: http://site.example:8080"),
                        page.send("DELETE", "/api/v1/topics/orders", NONE, FOREIGN, "Mq-Forwarded-By: n1"),
                        page.send("GET", MESSAGES, NONE, FOREIGN),
                        page.send("GET", "/api/v1/health", NONE, FOREIGN),
                        page.send("GET", "/metrics", NONE, FOREIGN),
                        page.send("GET", OpenApiPage.PATH, NONE, FOREIGN));
                assertThat(answers).allSatisfy(answer -> {
                    assertThat(answer.status()).isEqualTo(403);
                    assertThat(answer.body()).contains("site.example", "mq.access.allowed-hosts");
                });
            }

            assertThat(new RawHttp(follower.address())
                            .send("POST", MESSAGES, "own".getBytes(UTF_8))
                            .body())
                    .contains("\"offset\":0");
        }
    }

    @Test
    void nodeThatRequiresSignInServesEveryName() throws IOException {
        try (WebFixture node = new WebFixture(directory, Leadership.ALONE, Map.of("mq.access.sign-in", "required"))) {
            assertThat(new RawHttp(node.address())
                            .send("GET", "/api/v1/topics", NONE, FOREIGN)
                            .status())
                    .isEqualTo(401);
        }
    }
}
