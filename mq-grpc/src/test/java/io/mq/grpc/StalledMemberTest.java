package io.mq.grpc;

import static io.mq.grpc.FailedCallAssert.assertThatEnd;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.Status.Code;
import io.mq.core.error.Reason;
import io.mq.proto.MessageQueueServiceGrpc;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A group member loses its partitions if it stops reading while messages are waiting for it. */
@Tag("slow")
class StalledMemberTest {

    private static final int WINDOW = 65_535;

    @RegisterExtension
    final ServerFixture server = ServerFixture.with("mq.delivery.stall-timeout=500ms");

    private ManagedChannel smallWindow() {
        return server.newChannel(builder -> builder.flowControlWindow(WINDOW));
    }

    @Test
    void stalledMemberIsRemovedAndItsPartitionsResumeAtCommittedOffset() throws Exception {
        server.createTopic("t", 1);
        server.fill("t", 60, 10_000);
        SubscribeClient stalled = SubscribeClient.notReading(
                MessageQueueServiceGrpc.newStub(smallWindow()), Requests.member("t", "g", "stalled"));
        await().until(() -> server.broker().status().subscriptions() == 1);
        var _ = server.queue().commitOffset(Requests.commit("t", "g", 0, 5));
        SubscribeClient successor = server.subscribe(Requests.member("t", "g", "heir"));

        assertThat(successor.await(55).get(0).getOffset()).isEqualTo(5);
        stalled.take(1000);

        assertThatEnd(stalled.awaitEnd())
                .hasCode(Code.ABORTED)
                .hasReason(Reason.SUBSCRIBER_STALLED)
                .hasMetadata("consumer_id", "stalled")
                .hasText("mq.delivery.stall-timeout");
    }

    @Test
    void slowMemberThatKeepsReadingStaysInGroup() throws Exception {
        server.createTopic("t", 1);
        server.fill("t", 60, 10_000);
        SubscribeClient slow = SubscribeClient.notReading(
                MessageQueueServiceGrpc.newStub(smallWindow()), Requests.member("t", "g", "slow"));

        for (int taken = 1; taken <= 60; taken++) {
            slow.take(1);
            slow.await(taken);
            // The total delay exceeds the stall timeout, but the delay for each message is far below it.
            await().pollDelay(Duration.ofMillis(20)).until(() -> true);
        }

        assertThat(slow.end()).isEmpty();
    }

    @Test
    void idleMemberIsNotConsideredStalled() {
        server.createTopic("t", 1);
        server.publish("t", "only");
        SubscribeClient reading = server.subscribe(Requests.member("t", "g", "reading"));
        SubscribeClient notReading =
                SubscribeClient.notReading(server.calls(), Requests.member("t", "h", "not-reading"));
        await().until(() -> server.broker().status().subscriptions() == 2);

        await().during(Duration.ofMillis(1500))
                .until(() -> server.broker().status().subscriptions() == 2);

        assertThat(List.of(reading.end(), notReading.end())).allMatch(Optional::isEmpty);
    }
}
