package io.mq.web;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.cluster.Leadership;
import io.mq.web.RawHttp.Answer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TrustedProxyTest {

    private static final String PREFIX = "X-Forwarded-Prefix: /mq";

    @TempDir
    private Path directory;

    private WebFixture node(String signIn) throws IOException {
        return new WebFixture(
                directory.resolve("leader"),
                Leadership.ALONE,
                Map.of("mq.access.sign-in", signIn, "mq.access.trusted-proxies", "127.0.0.0/8"));
    }

    private static Answer guess(WebFixture node, String client, int number) throws IOException {
        String credentials = Base64.getEncoder().encodeToString(("user:guess" + number).getBytes(UTF_8));
        return new RawHttp(node.address())
                .send(
                        "GET",
                        "/api/v1/topics",
                        new byte[0],
                        "Authorization: Basic " + credentials,
                        "X-Forwarded-For: " + client);
    }

    private static String location(WebFixture node, String topic) throws IOException {
        return new RawHttp(node.address())
                .send(
                        "POST",
                        "/api/v1/topics",
                        "{\"name\": \"%s\"}".formatted(topic).getBytes(UTF_8),
                        "Content-Type: application/json",
                        "X-Forwarded-Proto: https",
                        "X-Forwarded-Host: mq.example",
                        PREFIX)
                .headers()
                .get("location");
    }

    @Test
    void wrongPasswordsDelayOnlyTheClientThatSentThem() throws IOException {
        try (WebFixture node = node("required")) {
            int guesses = 0;
            while (guess(node, "203.0.113.7", guesses).status() == 401) {
                assertThat(++guesses).isLessThan(20);
            }

            assertThat(guess(node, "203.0.113.8", guesses).status()).isEqualTo(401);
        }
    }

    @Test
    void locationAndOpenApiUsePrefixOnlyFromTrustedProxy() throws IOException {
        try (WebFixture node = node("off");
                WebFixture trustingNobody = node.follower(directory.resolve("follower"))) {
            RawHttp http = new RawHttp(node.address());

            assertThat(location(node, "a")).isEqualTo("https://mq.example/mq/api/v1/topics/a");
            assertThat(http.send("GET", "/openapi", new byte[0], PREFIX).body()).contains("servers:\n- url: /mq\n");
            assertThat(http.send("GET", "/openapi?format=json", new byte[0], PREFIX)
                            .body())
                    .contains("\"servers\":[{\"url\":\"/mq\"}]");
            assertThat(location(trustingNobody, "b")).matches("http://mq(:\\d+)?/api/v1/topics/b");
        }
    }
}
