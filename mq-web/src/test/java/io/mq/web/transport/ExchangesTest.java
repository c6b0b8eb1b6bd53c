package io.mq.web.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.memory.MemoryBudget;
import io.mq.core.memory.MemoryLimits;
import io.mq.core.memory.Share;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ExchangesTest {

    private static final Duration LONG_GRACE = Duration.ofHours(1);

    private final Exchanges exchanges = new Exchanges(
            new MemoryBudget(new MemoryLimits(
                    256 << 20,
                    Map.of(Share.HTTP_REQUESTS, 1L << 20, Share.HTTP_RESPONSES, 1L << 20),
                    Optional.empty())),
            Runnable::run,
            100);
    private final Exchange exchange = exchanges.begin(new OpenChannel());

    @Test
    void drainWaitsUntilTheResponseIsSentAndIgnoresLaterRequests() {
        CompletableFuture<Void> drained = exchanges.drain(LONG_GRACE);
        exchanges.begin(new OpenChannel());
        exchange.written(10);
        exchange.completeResponse();
        assertThat(drained).isNotDone();

        exchange.sent(10);

        assertThat(drained).isCompleted();
    }

    @Test
    void drainDoesNotWaitForAnEventStreamOrAnUpload() {
        exchanges.begin(new OpenChannel()).setReceiving(true);
        exchange.markEndless();

        assertThat(exchanges.drain(LONG_GRACE)).isCompleted();
    }

    @Test
    void drainEndsWithTheGracePeriod() {
        assertThat(exchanges.drain(Duration.ZERO)).succeedsWithin(Duration.ofMinutes(1));
    }
}
