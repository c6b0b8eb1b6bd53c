package io.mq.core.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.batch.Record;
import io.mq.batch.Record.Header;
import io.mq.batch.Records;
import io.mq.core.access.Quota;
import io.mq.core.access.QuotaLimit;
import io.mq.core.access.Subject;
import io.mq.core.broker.transaction.RequestId;
import io.mq.core.broker.transaction.TransactionDescription;
import io.mq.core.broker.transaction.TransactionRequest;
import io.mq.core.broker.transaction.TransactionState;
import io.mq.core.error.Reason;
import io.mq.core.message.Due;
import io.mq.core.overview.Attention;
import io.mq.core.overview.Concern;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TransactionSessionTest extends SessionFixture {

    private static TransactionRequest publishing(long sequence, String... topics) {
        return new TransactionRequest(
                Optional.of(new RequestId(1, sequence)),
                Stream.of(topics)
                        .map(topic -> new TransactionRequest.Publish(
                                topic, OptionalInt.empty(), List.of(Records.record("x")), Optional.empty(), Due.NOW))
                        .toList(),
                List.of(),
                List.of());
    }

    private TransactionSession publisher(String name) {
        allow(name, "publish topic:news");
        return user(name).transactions();
    }

    @Test
    void everyPartNeedsItsOwnPermission() {
        TransactionSession alice = publisher("alice");
        allow("alice", "consume topic:news");
        var acks = List.of(new TransactionRequest.Acks("news", "w", List.of("1-0-0-1")));
        var offsets = List.of(
                new TransactionRequest.Offset("news", "g", 0, 0, OptionalLong.empty(), OptionalLong.empty(), ""));

        assertRefused(
                Reason.PERMISSION_DENIED,
                () -> alice.transact(publishing(1, "news", "payroll")).join());
        assertRefused(
                Reason.PERMISSION_DENIED,
                () -> alice.prepare("x", new TransactionRequest(Optional.empty(), List.of(), acks, List.of()))
                        .join());
        assertRefused(
                Reason.PERMISSION_DENIED,
                () -> alice.transact(new TransactionRequest(Optional.empty(), List.of(), List.of(), offsets))
                        .join());
        assertThat(fixture.fetch("news", 0, 0)).isEmpty();
    }

    private static TransactionRequest expiringAt(long time) {
        Record record = Records.record("x").withHeaders(List.of(new Header("mq.expires", Long.toString(time))));
        return new TransactionRequest(
                Optional.empty(),
                List.of(new TransactionRequest.Publish(
                        "news", OptionalInt.empty(), List.of(Records.record("x"), record), Optional.empty(), Due.NOW)),
                List.of(),
                List.of());
    }

    @Test
    void expiryInAnotherUnitRefusesTheWholeTransaction() {
        TransactionSession alice = publisher("alice");

        for (long time : List.of(1_900_000_000L, 1_900_000_000_000_000L, 1_900_000_000_000_000_000L)) {
            assertRefused(
                    Reason.INVALID_FIELD, () -> alice.transact(expiringAt(time)).join());
            assertRefused(
                    Reason.INVALID_FIELD,
                    () -> alice.prepare("x", expiringAt(time)).join());
        }

        assertThat(fixture.fetch("news", 0, 0)).isEmpty();
    }

    /** The JMS provider sends these for a time to live that stands for no limit. */
    @Test
    void expiryAtTheEndOfTimeIsAccepted() {
        TransactionSession alice = publisher("alice");

        for (long time : List.of(0L, Long.MAX_VALUE / 2, Long.MAX_VALUE)) {
            alice.transact(expiringAt(time)).join();
        }

        assertThat(fixture.fetch("news", 0, 0)).hasSize(6);
    }

    @Test
    void usersHaveSeparateTransactorIds() {
        publisher("bob").abort(new RequestId(1, 1)).join();

        publisher("alice").transact(publishing(1, "news")).join();

        assertThat(fixture.fetch("news", 0, 0)).hasSize(1);
    }

    @Test
    void ownerCommitsEvenWithoutAnAllowRuleOrQuota() {
        TransactionSession alice = user("alice", "publisher").transactions();
        put(new Quota(Subject.user("alice"), Map.of(QuotaLimit.PUBLISH_MESSAGES, 1L)).toEntry());
        alice.prepare("x", publishing(1, Collections.nCopies(20, "news").toArray(String[]::new)))
                .join();
        assertRefused(
                Reason.QUOTA_EXCEEDED,
                () -> alice.transact(publishing(2, "news")).join());
        admin.access()
                .alterUser("alice", Optional.empty(), Optional.of(Set.of()))
                .join();

        assertThat(alice.decide("x", true).join()).isEqualTo(TransactionState.COMMITTED);
        assertThat(fixture.fetch("news", 0, 0)).hasSize(20);
    }

    @Test
    void onlyOperatorsForceOrTouchTheTransactionsOfOthers() {
        TransactionSession alice = publisher("alice");
        TransactionSession bob = publisher("bob");
        alice.prepare("x", publishing(1, "news")).join();

        assertThat(bob.list(true).join()).isEmpty();
        assertRefused(Reason.PERMISSION_DENIED, () -> bob.decide("x", false).join());
        assertRefused(Reason.PERMISSION_DENIED, () -> alice.force("x", true).join());
        assertThat(admin.transactions().list(false).join()).isEmpty();
        assertThat(admin.transactions().list(true).join())
                .extracting(TransactionDescription::owner)
                .containsExactly("alice");

        admin.transactions().force("x", false).join();
        assertRefused(Reason.PERMISSION_DENIED, () -> bob.forget("x").join());
        alice.forget("x").join();
        assertThat(auditEvents)
                .filteredOn(event -> event.outcome() == Audit.Outcome.DONE)
                .extracting(event -> event.user() + " " + event.action() + " " + event.object())
                .containsExactly("admin force-rollback transaction x", "alice forget transaction x");
    }

    @Test
    void transactionInDoubtIsReportedButTheNodeStaysReady() {
        admin.transactions().prepare("1:ab:cd", publishing(1, "news")).join();
        fixture.passTime(Duration.ofMinutes(1));

        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(new Attention(
                                        fixture.broker().sampler().current().join())
                                .concerns())
                        .extracting(Concern::kind)
                        .containsExactly(Concern.Kind.TRANSACTION_IN_DOUBT));
        assertThat(fixture.broker().status().health().problems())
                .singleElement()
                .asString()
                .contains("mq transaction list")
                .doesNotContain("1:ab:cd");
        assertThat(fixture.broker().status().health().isReady()).isTrue();

        admin.transactions().decide("1:ab:cd", true).join();
        await().atMost(Duration.ofMinutes(1))
                .until(() -> fixture.broker().status().health().problems().isEmpty());
    }
}
