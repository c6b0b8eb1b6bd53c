package io.mq.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.batch.Records;
import io.mq.core.broker.BrokerFixture;
import io.mq.core.broker.connection.ClaimRequest;
import io.mq.core.error.Reason;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import io.mq.core.message.Claim;
import io.mq.core.message.Claim.Kind;
import io.mq.core.queue.lease.LeasedBatch;
import io.mq.core.queue.lease.LeasedMessage;
import io.mq.core.queue.lease.WorkRequest;
import io.mq.core.state.StateTables;
import io.mq.core.state.connection.ConnectionRecords;
import io.mq.core.state.group.IdleTimes;
import io.mq.core.state.table.StateImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ConnectionSessionTest extends SessionFixture {

    private static final long CONNECTION = 1;

    private Session ann;
    private long lastId = CONNECTION;

    @BeforeEach
    void connect() {
        ann = user("ann");
        ann.connections().open(CONNECTION, false).join();
    }

    private CompletableFuture<Claim> acquire(Session user, Kind kind, String name, String topic, String selector) {
        return user.connections().acquire(ClaimRequest.of(CONNECTION, ++lastId, kind, name, topic, selector, 0));
    }

    private CompletableFuture<Claim> temporaryQueue() {
        return acquire(ann, Kind.TEMPORARY_QUEUE, "", "", "");
    }

    private void allowTemporaries(String user) {
        allow(user, "all topic:tmp.*");
        allow(user, "consume group:tmp.*");
    }

    private static List<LeasedMessage> receiveAs(Session user, Claim claim) {
        WorkRequest request =
                new WorkRequest(claim.name(), claim.name(), claim.consumerIdPrefix(), "test", Optional.empty());
        return user.queues()
                .receive(request, 1, Duration.ZERO)
                .thenCompose(LeasedBatch::open)
                .join();
    }

    private static void ensureQueue(Session user, String name) {
        user.connections().ensureDestination(name, true, true, 7).join();
    }

    @Test
    void queueNeedsCreateOnlyWhileItIsMissing() {
        Session bob = user("bob");
        allow("ann", "publish topic:orders");
        assertRefused(Reason.PERMISSION_DENIED, () -> ensureQueue(ann, "orders"));
        allow("bob", "create topic:orders");
        ensureQueue(bob, "orders");

        ensureQueue(ann, "orders");
        assertThat(admin.groups().describe("orders").settings().retries().maxAttempts())
                .isEqualTo(7);
        assertRefused(Reason.PERMISSION_DENIED, () -> ensureQueue(user("eve"), "orders"));
    }

    @Test
    void producerNeedsTheGroupOnlyIfTheTopicWouldDropItsMessages() {
        allow("ann", "publish topic:*");
        admin.connections().ensureDestination("prices", false, true, 0).join();

        ensureQueue(ann, "news");
        assertRefused(Reason.PERMISSION_DENIED, () -> ensureQueue(ann, "prices"));
        assertThat(admin.groups().names()).isEmpty();
    }

    @Test
    void otherUserCanUseNeitherTheRecordNorItsTemporaryQueue() {
        assertRefused(Reason.PERMISSION_DENIED, () -> temporaryQueue().join());
        Session bob = user("bob");
        allowTemporaries("ann");
        allowTemporaries("bob");
        Claim queue = temporaryQueue().join();
        bob.publisher()
                .publish(BrokerFixture.request(queue.name(), Records.record("reply")))
                .join();

        assertRefused(
                Reason.CONNECTION_LOST,
                () -> bob.connections().open(CONNECTION, true).join());
        assertRefused(
                Reason.CONNECTION_LOST,
                () -> acquire(bob, Kind.CLIENT_ID, "c", "", "").join());
        assertRefused(Reason.PERMISSION_DENIED, () -> receiveAs(bob, queue));
        assertRefused(
                Reason.PERMISSION_DENIED,
                () -> bob.reader()
                        .fetch(queue.name(), 0, 0, 1, 1000, Duration.ZERO, bytes -> true)
                        .join());
        bob.connections().release(CONNECTION, queue.id()).join();
        bob.connections().close(CONNECTION).join();

        assertThat(admin.reader()
                        .fetch(queue.name(), 0, 0, 1, 1000, Duration.ZERO, bytes -> true)
                        .join()
                        .messages())
                .hasSize(1);
        assertThat(receiveAs(ann, queue)).hasSize(1);
    }

    @Test
    void clientIdNeitherLocksOutAnotherUserNorReachesTheirSubscriptions() {
        allow("ann", "consume topic:news");
        allow("ann", "consume group:jms.durable.shop.*");
        allow("eve", "consume topic:news");
        ConnectionSession eve = user("eve").connections();
        eve.open(-1, false).join();
        eve.acquire(ClaimRequest.of(-1, -2, Kind.CLIENT_ID, "shop", "", "", 0)).join();

        acquire(ann, Kind.CLIENT_ID, "shop", "", "").join();
        assertRefused(
                Reason.CLIENT_ID_IN_USE,
                () -> acquire(ann, Kind.CLIENT_ID, "shop", "", "").join());

        String group = "jms.durable.shop.s";
        acquire(ann, Kind.DURABLE_SUBSCRIPTION, group, "news", "").join();
        ann.connections().close(CONNECTION).join();
        assertRefused(
                Reason.PERMISSION_DENIED,
                () -> eve.acquire(ClaimRequest.of(-1, -3, Kind.DURABLE_SUBSCRIPTION, group, "news", "", 0))
                        .join());
        assertRefused(Reason.PERMISSION_DENIED, () -> eve.unsubscribe(group).join());
    }

    @Test
    void replacingADurableSubscriptionNeedsDelete() {
        allow("ann", "consume topic:news");
        allow("ann", "consume group:s");
        assertRefused(
                Reason.PERMISSION_DENIED,
                () -> acquire(ann, Kind.DURABLE_SUBSCRIPTION, "s", "payroll", "")
                        .join());
        Claim first =
                acquire(ann, Kind.DURABLE_SUBSCRIPTION, "s", "news", "a = 1").join();
        ann.connections().release(CONNECTION, first.id()).join();

        assertRefused(
                Reason.PERMISSION_DENIED,
                () -> acquire(ann, Kind.DURABLE_SUBSCRIPTION, "s", "news", "").join());
        allow("ann", "delete group:s");
        acquire(ann, Kind.DURABLE_SUBSCRIPTION, "s", "news", "").join();
        assertThat(fixture.broker().accessEntries().policy().filterScopes()).isEmpty();
    }

    @Test
    void claimNeverTakesOverAnExistingTopicOrGroup() {
        allow("ann", "all topic:*");
        allow("ann", "all group:*");
        fixture.create(Claim.temporaryName(lastId + 1), 1);
        ensureQueue(ann, "news");

        assertRefused(Reason.SUBSCRIPTION_IN_USE, () -> temporaryQueue().join());
        assertRefused(
                Reason.SUBSCRIPTION_IN_USE,
                () -> acquire(ann, Kind.SHARED_SUBSCRIPTION, "news", "payroll", "")
                        .join());
        assertRefused(
                Reason.SUBSCRIPTION_IN_USE,
                () -> acquire(ann, Kind.DURABLE_SUBSCRIPTION, "news", "payroll", "")
                        .join());
    }

    @Test
    void temporaryQueueOverALimitLeavesNothing() throws IOException {
        allowTemporaries("ann");
        fixture.set("mq.limits.groups-max", "1").restart();
        openSessions();
        ann = user("ann");
        temporaryQueue().join();

        assertRefused(Reason.LIMIT_REACHED, () -> temporaryQueue().join());
        assertThat(admin.topics().list()).hasSize(3);
        assertThat(fixture.broker().connections().all()).hasSize(2);
    }

    @Test
    void recordsAreRefusedWhenMetadataIsFullButCanStillResumeAndClose() {
        MemoryAccount metadata = fixture.broker().memory().account(Share.METADATA);
        metadata.charge(2 * metadata.limit());

        assertRefused(
                Reason.LIMIT_REACHED, () -> ann.connections().open(9, false).join());
        assertRefused(
                Reason.LIMIT_REACHED,
                () -> acquire(ann, Kind.CLIENT_ID, "c", "", "").join());
        ann.connections().open(CONNECTION, true).join();
        ann.connections().close(CONNECTION).join();
    }

    @Test
    @Tag("slow")
    void thousandsOfTemporaryQueuesLeaveNoRowsAndNoFiles() throws IOException {
        allowTemporaries("ann");
        for (int round = 0; round < 10; round++) {
            ann.connections().open(CONNECTION, false).join();
            List<Claim> queues = Stream.generate(this::temporaryQueue).limit(200).toList().stream()
                    .map(CompletableFuture::join)
                    .toList();
            for (Claim queue : queues.subList(0, 10)) {
                fixture.publish(queue.name(), "reply");
                assertThat(receiveAs(ann, queue)).hasSize(1);
            }
            ann.connections().close(CONNECTION).join();
        }
        fixture.close();

        StateImage image = fixture.store().load();
        assertThat(image.rows(ConnectionRecords.CLAIMS)).isEmpty();
        // The idle times of the queues that existed at the last periodic review stay until the next one.
        assertThat(image.rows(IdleTimes.TABLE)).hasSizeLessThanOrEqualTo(200);
        assertThat(StateTables.ALL)
                .filteredOn(table -> !table.equals(IdleTimes.TABLE))
                .allSatisfy(table -> assertThat(image.rows(table)).hasSizeLessThan(10));
        try (Stream<Path> files = Files.walk(fixture.root())) {
            assertThat(files).hasSizeLessThan(40);
        }
    }
}
