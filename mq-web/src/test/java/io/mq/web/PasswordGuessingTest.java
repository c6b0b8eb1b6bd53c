package io.mq.web;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.access.TestPasswords;
import io.mq.core.access.User;
import io.mq.core.cluster.Leadership;
import io.mq.core.command.access.PutAccessEntryCommand.Expected;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PasswordGuessingTest {

    private static HttpClient client() {
        return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    }

    private static int listTopics(WebFixture node, HttpClient client, String password) throws Exception {
        URI topics = URI.create(
                "http://127.0.0.1:%d/api/v1/topics".formatted(node.address().getPort()));
        String credentials = Base64.getEncoder().encodeToString(("shop:" + password).getBytes(UTF_8));
        HttpRequest request = HttpRequest.newBuilder(topics)
                .header("Authorization", "Basic " + credentials)
                .build();
        return client.send(request, BodyHandlers.discarding()).statusCode();
    }

    @Test
    void openConnectionWorksWhileItsAddressIsThrottled(@TempDir Path directory) throws Exception {
        try (WebFixture node = new WebFixture(directory, Leadership.ALONE, "required")) {
            User shop = new User("shop", Optional.of(TestPasswords.hash("right")), Set.of("viewer"), "");
            node.broker().accessEntries().put(shop.toEntry(), Expected.ANYTHING).join();
            HttpClient application = client();
            HttpClient guesser = client();
            assertThat(listTopics(node, application, "right")).isEqualTo(200);

            // The sixth failure starts the throttle.
            for (int i = 0; i < 6; i++) {
                assertThat(listTopics(node, guesser, "guess" + i)).isEqualTo(401);
            }

            assertThat(listTopics(node, application, "right")).isEqualTo(200);
        }
    }
}
