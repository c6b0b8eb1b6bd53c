package io.mq.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.batch.Records;
import io.mq.core.access.Permission;
import io.mq.core.broker.connection.ClaimRequest;
import io.mq.core.broker.group.SeekRequest;
import io.mq.core.broker.transaction.RequestId;
import io.mq.core.broker.transaction.TransactionRequest;
import io.mq.core.delivery.StartPosition;
import io.mq.core.error.Reason;
import io.mq.core.message.Claim;
import io.mq.core.message.Due;
import io.mq.core.message.group.GroupChange;
import io.mq.core.session.auth.Credentials;
import java.text.Normalizer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that ownership replaces neither a token's limits nor a deny rule. */
class OwnerAccessTest extends SessionFixture {

    private static final long CONNECTION = 1;

    private Session ann;
    private Claim replies;

    /** Ann owns a temporary queue, and the transaction "x" that moves a message from "news" to "payroll". */
    @BeforeEach
    void createWhatAnnOwns() {
        ann = user("ann", "publisher", "consumer");
        allow("ann", "create topic:*");
        ann.connections().open(CONNECTION, false).join();
        replies = acquire(ann, 2, Claim.Kind.TEMPORARY_QUEUE, "", "").join();
        fixture.publish("news", "raise");
        String lease = receive(ann, "news", Duration.ofSeconds(30)).get(0).token();
        var publish = new TransactionRequest.Publish(
                "payroll", OptionalInt.empty(), List.of(Records.record("paid")), Optional.empty(), Due.NOW);
        var acks = new TransactionRequest.Acks("news", "w", List.of(lease));
        ann.transactions()
                .prepare("x", new TransactionRequest(Optional.empty(), List.of(publish), List.of(acks), List.of()))
                .join();
    }

    private static CompletableFuture<Claim> acquire(Session user, long id, Claim.Kind kind, String name, String topic) {
        return user.connections().acquire(ClaimRequest.of(CONNECTION, id, kind, name, topic, "", 0));
    }

    private Session token(String... limits) {
        String secret = admin.tokens()
                .create(
                        Optional.of("ann"),
                        "narrow",
                        Optional.empty(),
                        Stream.of(limits).map(Permission::parse).toList())
                .join()
                .secret();
        return sessions.signIn(new Credentials(Optional.of("Bearer " + secret), List.of(), "192.0.2.1"))
                .join();
    }

    private void assertDenied(Supplier<CompletableFuture<?>> call) {
        auditEvents.clear();
        assertRefused(Reason.PERMISSION_DENIED, () -> call.get().join());
        assertThat(auditEvents).extracting(Audit.Event::outcome).containsExactly(Audit.Outcome.REFUSED);
    }

    private void assertCannotDecide(Session caller) {
        assertDenied(() -> caller.transactions().rollBack("x", new RequestId(1, 1)));
        assertDenied(() -> caller.transactions().decide("x", false));
        assertDenied(() -> caller.transactions().decide("x", true));
        assertThat(auditEvents)
                .extracting(event -> event.user() + " " + event.action() + " " + event.object())
                .containsExactly("ann commit transaction x");
    }

    private void assertCannotEndClaims(Session caller) {
        assertDenied(() -> caller.connections().open(CONNECTION, true));
        assertDenied(() -> caller.connections().release(CONNECTION, replies.id()));
        assertDenied(() -> caller.connections().close(CONNECTION));
    }

    private void assertOwnsNothing(Session caller) {
        assertCannotDecide(caller);
        assertCannotEndClaims(caller);
        assertDenied(() -> acquire(caller, 3, Claim.Kind.CLIENT_ID, "shop", ""));
        assertDenied(() -> caller.transactions().list(false));
        assertThat(caller.transactions().list(true).join()).isEmpty();
        admin.transactions().force("x", false).join();
        assertDenied(() -> caller.transactions().forget("x"));
        assertDenied(() -> caller.access().alterUser("ann", Optional.of("new"), Optional.empty()));
        assertDenied(() -> caller.tokens().create(Optional.empty(), "more", Optional.empty(), List.of()));
    }

    @Test
    void monitoringTokenOwnsNothing() {
        assertOwnsNothing(token("describe cluster", "describe topic:*"));
    }

    @Test
    void lockedOutUserOwnsNothing() {
        Stream.of("all topic:*", "all group:*", "all cluster").forEach(permission -> deny("ann", permission));

        assertOwnsNothing(forwarded("ann"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"publish topic:payroll", "consume topic:news", "consume group:w"})
    void eachPartOfATransactionIsCheckedButRecoveryStillListsIt(String part) {
        assertCannotDecide(token(Stream.of("publish topic:payroll", "consume topic:news", "consume group:w")
                .filter(other -> !other.equals(part))
                .toArray(String[]::new)));

        deny("ann", part);

        assertCannotDecide(ann);
        assertThat(ann.transactions().list(false).join()).hasSize(1);
    }

    @Test
    void tokenThatCoversEveryPartCommits() {
        deny("ann", "all topic:other");

        token("publish topic:pay*", "consume topic:news", "consume group:w")
                .transactions()
                .decide("x", true)
                .join();

        assertThat(fixture.fetch("payroll", 0, 0)).containsExactly("paid");
    }

    @Test
    void operatorsTokenIsAuditedEvenForItsOwnersTransaction() {
        allow("ann", "alter cluster");

        token("alter cluster").transactions().decide("x", true).join();

        assertThat(auditEvents).extracting(Audit.Event::action).contains("commit");
    }

    @Test
    void tokenEndsOnlyTheClaimsThatItCouldAcquire() {
        acquire(ann, 3, Claim.Kind.DURABLE_SUBSCRIPTION, "s", "news").join();
        Session publisher = token("publish topic:*");

        assertCannotEndClaims(publisher);
        assertDenied(() -> publisher.connections().release(CONNECTION, 3));

        token("all topic:tmp.*", "consume group:s")
                .connections()
                .close(CONNECTION)
                .join();
        assertRefused(Reason.TOPIC_NOT_FOUND, () -> admin.topics().describe(replies.name()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"consume topic:tmp.*", "consume topic:*"})
    void noFilterReachesAnotherUsersTemporaryQueue(String permission) {
        Session bob = user("bob");
        allow("bob", permission);
        allow("bob", "all group:*");
        var filter = new GroupChange().filter("approved = 'yes'").build();
        List<String> topics = List.of(replies.name());
        bob.queues().alterGroup("count", filter, List.of()).join();

        assertDenied(() -> bob.queues().alterGroup("count", new GroupChange().build(), topics));
        assertDenied(() ->
                bob.queues().alterGroup("count", new GroupChange().filter("").build(), topics));
        assertDenied(() -> bob.groups()
                .seek(new SeekRequest("count", replies.name(), OptionalInt.empty(), StartPosition.EARLIEST, false)));
        assertDenied(() -> bob.queues().alterGroup(replies.name(), filter, List.of()));

        ann.queues().alterGroup("own", filter, topics).join();
    }

    @Test
    void creatingAQueueDoesNotCreateADeniedGroup() {
        deny("ann", "all group:jobs");

        ann.connections().ensureDestination("jobs", true, true, 1).join();

        assertThat(admin.groups().names()).doesNotContain("jobs");
    }

    @Test
    void userIsFoundByEitherUnicodeForm() {
        String decomposed = Normalizer.normalize("zoë", Normalizer.Form.NFD);
        AccessAdministration access = admin.access();
        access.createUser(decomposed, Optional.empty(), Set.of()).join();

        access.alterUser(decomposed, Optional.empty(), Optional.of(Set.of("viewer")))
                .join();
        admin.tokens()
                .create(Optional.of(decomposed), "job", Optional.empty(), List.of())
                .join();

        assertThat(access.explain(Optional.of(decomposed), Set.of(), "describe", "cluster")
                        .isAllowed())
                .isTrue();
    }
}
