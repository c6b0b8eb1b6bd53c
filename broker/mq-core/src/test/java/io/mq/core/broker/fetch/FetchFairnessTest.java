package io.mq.core.broker.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.broker.BrokerFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FetchFairnessTest {

    private final CompletableFuture<Void> allSubmitted = new CompletableFuture<>();

    /** The readers in the order in which the only delivery thread served them. */
    private final Set<String> served = new LinkedHashSet<>();

    @Test
    void fetchNearTheEndOvertakesFetchesThatAreFarBehind(@TempDir Path directory) throws IOException {
        try (BrokerFixture fixture = new BrokerFixture(directory).set("mq.delivery.threads", "1")) {
            MessageFetcher fetcher = fixture.start().reader();
            fixture.create("t", 1);
            for (int i = 0; i < 10; i++) {
                fixture.publish("t", "m");
            }
            List<CompletableFuture<Fetched>> fetches = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                fetches.add(fetch(fetcher, "behind " + i, 0));
            }
            fetches.add(fetch(fetcher, "near the end", 9));

            allSubmitted.complete(null);
            fetches.forEach(CompletableFuture::join);

            assertThat(served.stream().limit(3)).contains("near the end");
        }
    }

    private CompletableFuture<Fetched> fetch(MessageFetcher fetcher, String reader, long offset) {
        return fetcher.fetch("t", 0, offset, 1, 1000, Duration.ZERO, bytes -> {
            allSubmitted.join();
            served.add(reader);
            return true;
        });
    }
}
