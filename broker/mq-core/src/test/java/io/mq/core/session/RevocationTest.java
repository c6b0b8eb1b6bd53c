package io.mq.core.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.core.access.User;
import io.mq.core.delivery.RecordingSubscriber;
import io.mq.core.delivery.StartPosition;
import io.mq.core.delivery.SubscribeRequest;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.queue.lease.LeasedBatch;
import io.mq.core.queue.lease.LeasedMessage;
import io.mq.core.queue.lease.Worker;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A permission is revoked while a call or a stream waits for messages. */
class RevocationTest extends SessionFixture {

    private static final Duration WAIT = Duration.ofSeconds(30);

    private Session bob;

    @BeforeEach
    void signIn() {
        bob = user("bob", "consumer");
    }

    private List<CompletableFuture<?>> waitingCalls() {
        return List.of(
                bob.reader().fetch("news", 0, 0, 1, 1 << 20, WAIT, bytes -> true),
                bob.reader().fetchOldest("news", 0, 1, 1 << 20, WAIT, bytes -> true),
                bob.reader().fetchBatches("news", 0, 0, 1 << 20, WAIT),
                bob.queues().receive(work("news"), 1, WAIT));
    }

    private void assertMessageHasAllItsAttempts() {
        assertThat(receive(admin, "news", WAIT))
                .extracting(LeasedMessage::attempt)
                .containsExactly(1);
    }

    @Test
    void waitingCallsDeliverNothingToADeletedUser() {
        List<CompletableFuture<?>> calls = waitingCalls();

        admin.access().deleteUser("bob").join();
        fixture.publish("news", "secret");

        calls.forEach(call -> assertRefused(Reason.UNAUTHENTICATED, call::join));
        assertMessageHasAllItsAttempts();
    }

    @Test
    void revocationEndsWaitingCallsBeforeAnyMessageArrives() {
        List<CompletableFuture<?>> calls = waitingCalls();
        sessions.endUnauthorized();
        assertThat(calls).noneMatch(CompletableFuture::isDone);

        deny("bob", "consume topic:news");
        sessions.endUnauthorized();

        calls.forEach(call -> assertRefused(Reason.PERMISSION_DENIED, () -> call.getNow(null)));
        fixture.publish("news", "secret");
        assertMessageHasAllItsAttempts();
    }

    @Test
    void forwardedCallDeliversNothingAfterAPasswordChange() {
        put(new User("bob", Optional.of("old hash"), Set.of("consumer"), "").toEntry());
        CompletableFuture<?> fetch = forwarded("bob").reader().fetch("news", 0, 0, 1, 1 << 20, WAIT, bytes -> true);

        put(new User("bob", Optional.of("new hash"), Set.of("consumer"), "").toEntry());
        fixture.publish("news", "secret");

        assertRefused(Reason.UNAUTHENTICATED, fetch::join);
    }

    @Test
    void cancelledReceiveUsesNoDeliveryAttempt() {
        bob.queues().receive(work("news"), 1, WAIT).cancel(false);

        fixture.publish("news", "work");

        assertMessageHasAllItsAttempts();
    }

    @Test
    void revocationEndsSubscriptionBeforeNextMessage() {
        RecordingSubscriber subscriber = RecordingSubscriber.unlimited();
        bob.reader()
                .subscribe(
                        new SubscribeRequest("news", "g", "", "test", OptionalInt.empty(), StartPosition.EARLIEST),
                        subscriber);
        fixture.publish("news", "before");
        await().until(() -> !subscriber.payloads().isEmpty());

        deny("bob", "consume group:g");
        fixture.publish("news", "secret");

        await().until(() -> subscriber.end() != null);
        assertThat(subscriber.end().reason()).isEqualTo(Reason.PERMISSION_DENIED);
        assertThat(subscriber.payloads()).containsExactly("before");
    }

    @Test
    void messagesLeasedAfterRevocationAreReleasedUnread() {
        CompletableFuture<LeasedBatch> leased = new CompletableFuture<>();
        bob.queues()
                .join(work("news"), OptionalInt.of(1), new Worker() {
                    @Override
                    public int availableCredit() {
                        return leased.isDone() ? 0 : 1;
                    }

                    @Override
                    public void take(LeasedBatch leasedBatch) {
                        leased.complete(leasedBatch);
                    }

                    @Override
                    public void end(BrokerException reason) {
                        leased.completeExceptionally(reason);
                    }
                })
                .join();

        deny("bob", "consume topic:news");
        fixture.publish("news", "secret");

        assertRefused(Reason.PERMISSION_DENIED, () -> leased.join().open().join());
        assertMessageHasAllItsAttempts();
    }
}
