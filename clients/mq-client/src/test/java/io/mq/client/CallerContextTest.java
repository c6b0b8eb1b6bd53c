package io.mq.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.grpc.Status.Code;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that the caller's gRPC context ends a unary call that would otherwise wait an hour for a connection. */
class CallerContextTest {

    private final DeadAddress address = new DeadAddress();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final MqClient client =
            MqClient.forTarget(address.toString()).deadline(Duration.ofHours(1)).build();

    @AfterEach
    void close() {
        client.close();
        timer.shutdownNow();
        address.close();
    }

    @Test
    void cancellationEndsTheCall() throws Exception {
        Context.CancellableContext context = Context.ROOT.withCancellation();
        var call = context.call(() -> client.admin().deleteTopic("orders"));

        context.close();

        assertFails(call, Code.CANCELLED);
    }

    @Test
    void deadlineEndsTheCall() throws Exception {
        try (var context = Context.ROOT.withDeadlineAfter(100, TimeUnit.MILLISECONDS, timer)) {
            assertFails(context.call(() -> client.admin().deleteTopic("orders")), Code.DEADLINE_EXCEEDED);
        }
    }

    private static void assertFails(CompletableFuture<?> call, Code code) {
        assertThat(call)
                .failsWithin(Duration.ofSeconds(30))
                .withThrowableThat()
                .havingCause()
                .isInstanceOfSatisfying(
                        MqException.class, e -> assertThat(e.code()).isEqualTo(code));
    }
}
