package io.mq.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.broker.connection.ClaimRequest;
import io.mq.core.delivery.StartPosition;
import io.mq.core.error.Reason;
import io.mq.core.message.Claim;
import io.mq.core.message.group.GroupChange;
import io.mq.core.message.group.GroupRecord;
import io.mq.core.message.group.GroupSettings;
import io.mq.core.queue.lease.WorkRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that a worker with only {@code consume} cannot make its group skip messages. */
class SkippingNeedsSeekTest extends SessionFixture {

    private static final Duration WAIT = Duration.ofSeconds(30);

    private Session worker;

    @BeforeEach
    void signIn() {
        worker = user("shop");
        allow("shop", "consume group:*");
        allow("shop", "consume topic:news");
    }

    private static CompletableFuture<GroupSettings> filter(Session session, String group, String filter) {
        GroupChange change = new GroupChange().kind(GroupRecord.Kind.QUEUE).filter(filter);
        return session.queues().alterGroup(group, change.build(), List.of("news"));
    }

    private String filterOf(String group) {
        return admin.groups().describe(group).settings().filter();
    }

    @Test
    void newFilterOfAnExistingGroupNeedsSeek() {
        filter(worker, "w", "").join();
        fixture.publish("news", "job");
        GroupSettings.Change change = new GroupChange().filter("FALSE").build();

        assertThat(assertRefused(
                        Reason.PERMISSION_DENIED,
                        () -> filter(worker, "w", "FALSE").join()))
                .hasMessageContaining("needs 'seek' on group 'w'");
        assertRefused(
                Reason.PERMISSION_DENIED,
                () -> worker.queues().changeGroup("w", change, List.of()).join());
        assertRefused(
                Reason.PERMISSION_DENIED,
                () -> worker.queues().validateChange("w", change, List.of()).join());
        assertThat(fixture.broker().accessEntries().policy().filterScopes()).isEmpty();
        assertThat(receive(worker, "news", WAIT)).hasSize(1);

        allow("shop", "seek group:w");
        assertThat(filter(worker, "w", "FALSE").join().filter()).isEqualTo("FALSE");
    }

    @Test
    void logGroupThatHasOnlyOffsetsIsAnExistingGroup() {
        Session consumer = user("kim", "consumer");
        consumer.groups().commit("log", "news", 0, 0, "").join();

        assertRefused(
                Reason.PERMISSION_DENIED, () -> filter(consumer, "log", "FALSE").join());
        assertThat(filterOf("log")).isEmpty();
    }

    @Test
    void workerCreatesRepeatsAndRemovesAFilterButDoesNotReplaceIt() {
        filter(worker, "w", "a = 1").join();
        filter(worker, "w", "a = 1").join();
        assertRefused(
                Reason.PERMISSION_DENIED, () -> filter(worker, "w", "a = 2").join());

        assertThat(filter(worker, "w", "").join().filter()).isEmpty();
    }

    @Test
    void onlyOneOfTwoRacingDeclarationsSetsItsFilter() {
        Session consumer = user("kim", "consumer");
        for (int i = 0; i < 20; i++) {
            String group = "g" + i;
            List<CompletableFuture<String>> calls = List.of("a = 1", "a = 2").stream()
                    .map(text ->
                            filter(consumer, group, text).handle((settings, refusal) -> refusal == null ? text : ""))
                    .toList();

            assertThat(calls.stream().map(CompletableFuture::join).toList())
                    .containsExactlyInAnyOrder("", filterOf(group));
        }
    }

    @Test
    void subscriptionDoesNotFilterAGroupThatIsCreatedMeanwhile() {
        Session consumer = user("kim", "consumer");
        consumer.connections().open(7, false).join();
        for (int i = 0; i < 20; i++) {
            String group = "g" + i;
            var subscribed = consumer.connections()
                    .acquire(ClaimRequest.of(7, 8 + i, Claim.Kind.DURABLE_SUBSCRIPTION, group, "news", "a = 1", 0))
                    .handle((claim, refusal) -> refusal == null);
            var created = consumer.queues()
                    .createGroup(group, new GroupChange().maxAttempts(3).build(), List.of())
                    .handle((settings, refusal) -> refusal == null);

            assertThat(subscribed.join() || created.join()).isTrue();
            assertThat(filterOf(group).isEmpty()).isEqualTo(created.join());
        }
    }

    @Test
    void durableSubscriptionIsNotReplacedWithoutDelete() {
        worker.connections().open(7, false).join();
        worker.connections()
                .acquire(ClaimRequest.of(7, 8, Claim.Kind.DURABLE_SUBSCRIPTION, "w", "news", "", 0))
                .join();
        worker.connections().release(7, 8).join();
        fixture.publish("news", "job");
        ClaimRequest changed = ClaimRequest.of(7, 9, Claim.Kind.DURABLE_SUBSCRIPTION, "w", "news", "a = 1", 0);

        assertRefused(
                Reason.PERMISSION_DENIED,
                () -> worker.connections().acquire(changed).join());
        assertThat(admin.groups().describe("w").lag()).isEqualTo(1);
    }

    @Test
    void neitherANewKindNorAStartPositionMovesAnExistingGroup() {
        worker.queues()
                .alterGroup("w", GroupSettings.Change.NONE, List.of("news"))
                .join();
        fixture.publish("news", "job");
        filter(worker, "w", "").join();
        WorkRequest atLatest =
                new WorkRequest("news", "w", "worker", "test", StartPosition.LATEST, Optional.empty(), false);

        assertThat(worker.queues().receive(atLatest, 1, WAIT).join().count()).isEqualTo(1);
    }

    @Test
    void commitInAQueueGroupDoesNotPassUndeliveredMessages() {
        filter(worker, "w", "").join();
        fixture.publish("news", "first");
        fixture.publish("news", "second");

        assertRefused(
                Reason.LEASE_LOST,
                () -> worker.groups().commit("w", "news", 0, 2, "").join());
        assertThat(admin.groups().describe("w").lag()).isEqualTo(2);
    }
}
