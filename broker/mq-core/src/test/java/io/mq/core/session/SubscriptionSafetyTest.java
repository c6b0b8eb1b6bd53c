package io.mq.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.broker.connection.ClaimRequest;
import io.mq.core.error.Reason;
import io.mq.core.message.Claim;
import io.mq.core.message.Claim.Kind;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.queue.lease.WorkRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Checks that claims and destinations leave other users' groups and messages alone. */
class SubscriptionSafetyTest extends SessionFixture {

    private long lastId;

    private long connect() {
        admin.connections().open(++lastId, false).join();
        return lastId;
    }

    private Claim subscribe(long connection, Kind kind, String group, String selector) {
        return admin.connections()
                .acquire(ClaimRequest.of(connection, ++lastId, kind, group, "news", selector, 0))
                .join();
    }

    @Test
    void unsubscribeDeletesOnlySubscriptions() {
        admin.connections().ensureDestination("orders", true, true, 0).join();
        fixture.broker().groups().commit("audit", "orders", 0, 0, "").join();

        for (String group : List.of("orders", "audit")) {
            assertRefused(
                    Reason.GROUP_NOT_FOUND,
                    () -> admin.connections().unsubscribe(group).join());
        }
        assertThat(admin.groups().names()).hasSize(2);
    }

    @Test
    void durableSubscriptionDoesNotAdoptTheGroupOfAQueue() {
        admin.connections().ensureDestination("news", true, true, 0).join();

        assertRefused(Reason.SUBSCRIPTION_IN_USE, () -> subscribe(connect(), Kind.DURABLE_SUBSCRIPTION, "news", ""));
    }

    @Test
    void queueDoesNotAdoptTheGroupOfASubscription() {
        subscribe(connect(), Kind.SHARED_SUBSCRIPTION, "orders", "a = 1");

        assertRefused(
                Reason.SUBSCRIPTION_IN_USE,
                () -> admin.connections()
                        .ensureDestination("orders", true, true, 0)
                        .join());
    }

    @Test
    void sharedSubscriptionCanBeJoinedWhileItsLastConnectionCloses() {
        long previous = connect();
        for (int round = 0; round < 20; round++) {
            long next = connect();
            CompletableFuture<Void> closed = admin.connections().close(previous);
            subscribe(next, Kind.SHARED_SUBSCRIPTION, "s", "");
            closed.join();

            assertThat(admin.groups().describe("s").topics()).containsExactly("news");
            previous = next;
        }
    }

    @Test
    void consumerDoesNotRecreateItsDeletedGroupWithoutTheSelector() {
        Claim claim = subscribe(connect(), Kind.DURABLE_SUBSCRIPTION, "s", "a = 1");
        admin.groups().delete("s").join();
        WorkRequest request = new WorkRequest("news", "s", claim.consumerIdPrefix(), "test", Optional.empty());

        assertRefused(
                Reason.GROUP_NOT_FOUND,
                () -> admin.queues().receive(request, 1, Duration.ZERO).join());
    }

    @Test
    void deadLetterTopicThatIsCreatedOnFirstUseKeepsItsMessages() {
        admin.connections().ensureDestination("news.dlq", false, true, 0).join();
        admin.connections().ensureDestination("payroll.dlq", true, true, 0).join();

        assertThat(List.of("news.dlq", "payroll.dlq"))
                .map(name -> fixture.broker().topics().describe(name).topic().config())
                .containsOnly(TopicConfig.DEFAULTS);
    }
}
