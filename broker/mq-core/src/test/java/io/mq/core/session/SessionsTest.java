package io.mq.core.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.core.access.AccessRule;
import io.mq.core.access.AccessToken;
import io.mq.core.access.Operation;
import io.mq.core.access.Passwords;
import io.mq.core.access.Permission;
import io.mq.core.access.Quota;
import io.mq.core.access.QuotaLimit;
import io.mq.core.access.Resource.Kind;
import io.mq.core.access.SignIn;
import io.mq.core.access.Subject;
import io.mq.core.access.TestPasswords;
import io.mq.core.access.User;
import io.mq.core.broker.BrokerFixture;
import io.mq.core.broker.group.SeekRequest;
import io.mq.core.broker.group.StuckReaders;
import io.mq.core.command.access.PutAccessEntryCommand.Expected;
import io.mq.core.config.TrustedProxies;
import io.mq.core.delivery.StartPosition;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.filter.Filter;
import io.mq.core.message.DeliveryState;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.overview.Sample;
import io.mq.core.plan.Confirmation;
import io.mq.core.queue.admin.DiscardRequest;
import io.mq.core.queue.admin.FailureFilter;
import io.mq.core.queue.admin.MessagePlace;
import io.mq.core.queue.admin.RedriveRequest;
import io.mq.core.queue.admin.RedriveSelection;
import io.mq.core.search.Criteria;
import io.mq.core.search.Findings;
import io.mq.core.search.Query;
import io.mq.core.session.Audit.Event;
import io.mq.core.session.auth.CertificateUsers;
import io.mq.core.session.auth.Credentials;
import io.mq.core.session.auth.ExternalUsers;
import io.mq.core.session.auth.Identity;
import io.mq.core.session.quota.ClientConnection;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SessionsTest {

    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    @TempDir
    private Path root;

    private final AtomicReference<Instant> now = new AtomicReference<>(START);
    private final AtomicLong nanos = new AtomicLong();
    private final List<Audit.Event> events = new CopyOnWriteArrayList<>();

    /** Runs once, after a new password is hashed and before its command is submitted. */
    private final AtomicReference<Runnable> afterHashing = new AtomicReference<>(() -> {});

    private BrokerFixture fixture;
    private Sessions sessions;
    private int guesses;

    @BeforeEach
    void start() {
        fixture = new BrokerFixture(root);
        fixture.start();
        fixture.create("orders", 1);
        fixture.create("other", 1);
        sessions = sessions(SignIn.REQUIRED);
        put(new User("alice", Optional.of(TestPasswords.hash("secret")), Set.of("consumer"), ""));
        allow("publish topic:orders");
    }

    private Sessions sessions(SignIn mode) {
        return sessions(mode, ExternalUsers.NONE);
    }

    private Sessions sessions(SignIn mode, ExternalUsers others) {
        return new Sessions(
                fixture.broker(),
                new SessionConfig(mode, CertificateUsers.COMMON_NAME, TrustedProxies.NONE, false),
                chain -> !chain.isEmpty(),
                others,
                new KeptAudit(),
                new SessionPlatform(this::readClock, nanos::get, new Random(1)));
    }

    private Instant readClock() {
        if (Thread.currentThread().getName().equals("mq-passwords")) {
            afterHashing.getAndSet(() -> {}).run();
        }
        return now.get();
    }

    @AfterEach
    void stop() throws Exception {
        fixture.close();
    }

    private void put(User user) {
        fixture.broker().accessEntries().put(user.toEntry(), Expected.ANYTHING).join();
    }

    private AccessRule allow(String permission) {
        AccessRule rule = new AccessRule(true, Subject.user("alice"), Permission.parse(permission));
        fixture.broker().accessEntries().put(rule.toEntry(), Expected.ANYTHING).join();
        return rule;
    }

    private static Session nobody(Sessions sessions) {
        return sessions.signIn(new Credentials(Optional.empty(), List.of(), "192.0.2.7"))
                .join();
    }

    private Session signIn(String authorization) {
        return sessions.signIn(new Credentials(Optional.of(authorization), List.of(), "192.0.2.1"))
                .join();
    }

    private static String basic(String user, String password) {
        byte[] both = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
        return "Basic " + Base64.getEncoder().encodeToString(both);
    }

    private static void assertRefused(Reason reason, ThrowingCallable call) {
        assertThatThrownBy(call).satisfies(e -> {
            Throwable cause = e instanceof CompletionException ? e.getCause() : e;
            assertThat(cause).isInstanceOf(BrokerException.class);
            assertThat(((BrokerException) cause).reason()).isEqualTo(reason);
        });
    }

    @Test
    void anonymousCallerIsAllowedWhenAuthenticationIsOff() {
        Session nobody = nobody(sessions(SignIn.OFF));
        assertThat(nobody.topics().list()).hasSize(2);
        assertThat(nobody.topics().describe("other").topic().name()).isEqualTo("other");
    }

    @Test
    void anonymousCallerIsRejectedWhenAuthenticationIsRequired() {
        Session nobody = nobody(sessions);
        assertRefused(Reason.UNAUTHENTICATED, () -> nobody.topics().describe("orders"));
        assertRefused(Reason.UNAUTHENTICATED, () -> nobody.topics().delete("orders"));
        assertThat(nobody.topics().list()).isEmpty();
    }

    @Test
    void optionalAuthenticationAllowsAnonymousCallsButChecksGivenCredentials() {
        sessions = sessions(SignIn.OPTIONAL);
        assertThat(nobody(sessions).topics().list()).hasSize(2);
        assertThat(sessions.metrics().anonymousAddresses()).containsExactly("192.0.2.7");
        Session alice = signIn(basic("alice", "secret"));
        assertRefused(Reason.PERMISSION_DENIED, () -> alice.topics().delete("orders"));
        assertRefused(Reason.UNAUTHENTICATED, () -> signIn(basic("alice", "wrong")));
    }

    @Test
    void rulesDetermineAllowedOperations() {
        Session alice = signIn(basic("alice", "secret"));
        assertThat(alice.authorizer().caller().name()).isEqualTo("alice");
        assertThat(alice.topics().describe("orders").topic().name()).isEqualTo("orders");
        assertRefused(Reason.PERMISSION_DENIED, () -> alice.topics().delete("orders"));
        assertRefused(Reason.PERMISSION_DENIED, () -> alice.topics().delete("missing"));
        assertRefused(Reason.PERMISSION_DENIED, alice.cluster()::describe);
        assertRefused(Reason.INVALID_NAME, () -> alice.topics().delete("a\nb"));
    }

    @Test
    void hiddenAndMissingTopicsGiveSameError() {
        put(new User("alice", Optional.of(TestPasswords.hash("secret")), Set.of(), ""));
        Session alice = signIn(basic("alice", "secret"));
        assertThat(alice.topics().list())
                .extracting(each -> each.topic().name())
                .containsExactly("orders");
        assertThatThrownBy(() -> alice.topics().describe("other"))
                .hasMessage("'alice' may not describe topic 'other'; ask an administrator for permission");
        assertThatThrownBy(() -> alice.topics().describe("none"))
                .hasMessage("'alice' may not describe topic 'none'; ask an administrator for permission");
    }

    @Test
    void invalidCredentialsAreRejectedWithoutRevealingWhetherUserExists() {
        assertThatThrownBy(() -> signIn(basic("alice", "wrong"))).hasMessageContaining("user or password is wrong");
        assertThatThrownBy(() -> signIn(basic("nobody", "secret"))).hasMessageContaining("user or password is wrong");
        for (String header :
                List.of("", "Basic", "Basic ä", "Basic YQ==", "Digest x", "Bearer", "Bearer mq_x", "Bearer a.b.c")) {
            assertRefused(Reason.UNAUTHENTICATED, () -> signIn(header));
        }
        assertRefused(Reason.UNAUTHENTICATED, () -> signIn("Bearer " + "x".repeat(100_000)));
    }

    @Test
    void ruleOrPasswordChangeRevokesAccessOfOpenSessions() {
        Session alice = signIn(basic("alice", "secret"));
        List<BrokerException> ends = new ArrayList<>();
        Session publishing = alice.longLived(ends::add);
        Session idle = alice.longLived(reason -> ends.add(null));
        publishing
                .authorizer()
                .require(io.mq.core.access.Operation.PUBLISH, io.mq.core.access.Resource.Kind.TOPIC, "orders");
        sessions.endUnauthorized();
        assertThat(ends).isEmpty();

        AccessRule rule = new AccessRule(true, Subject.user("alice"), Permission.parse("publish topic:orders"));
        fixture.broker().accessEntries().delete(rule.toEntry().key()).join();
        sessions.endUnauthorized();
        assertThat(ends).extracting(BrokerException::reason).containsExactly(Reason.PERMISSION_DENIED);

        idle.close();
        put(new User("alice", Optional.of(TestPasswords.hash("other")), Set.of("consumer"), ""));
        assertRefused(Reason.UNAUTHENTICATED, () -> alice.topics().describe("orders"));
        assertRefused(Reason.UNAUTHENTICATED, () -> signIn(basic("alice", "secret")));
        assertThat(signIn(basic("alice", "other")).topics().list()).hasSize(2);
        sessions.endUnauthorized();
        assertThat(ends).hasSize(1);
    }

    @Test
    void tokenIsValidUntilExpiredOrRevoked() {
        Instant end = START.plus(Duration.ofHours(1));
        AccessToken token = AccessToken.of(
                "mq_secret", "alice", "job", START, Optional.of(end), List.of(Permission.parse("publish topic:*")));
        fixture.broker().accessEntries().put(token.toEntry(), Expected.NOTHING).join();
        Session job = signIn("Bearer mq_secret");
        assertThat(job.topics().list()).extracting(each -> each.topic().name()).containsExactly("orders");

        now.set(end);
        assertRefused(Reason.UNAUTHENTICATED, () -> job.topics().describe("orders"));
        assertRefused(Reason.UNAUTHENTICATED, () -> signIn("Bearer mq_secret"));

        now.set(START);
        assertThat(signIn("Bearer mq_secret").authorizer().caller().name()).isEqualTo("alice");
        fixture.broker().accessEntries().delete(token.toEntry().key()).join();
        assertRefused(Reason.UNAUTHENTICATED, () -> signIn("Bearer mq_secret"));
    }

    @Test
    @Tag("slow")
    void passwordGuessingIsThrottledAndNobodyIsLockedOut() {
        guess("alice", 6);
        int audited = events.size();
        assertRefused(Reason.BROKER_BUSY, () -> signIn(basic("alice", "wrong")));
        assertRefused(Reason.BROKER_BUSY, () -> signIn(basic("alice", "wrong")));
        assertThat(events).as("audit events after two throttled attempts").hasSize(audited + 1);
        Credentials elsewhere = new Credentials(Optional.of(basic("alice", "secret")), List.of(), "192.0.2.2");
        assertThat(sessions.signIn(elsewhere).join().topics().list()).hasSize(2);
        nanos.addAndGet(Duration.ofSeconds(1).toNanos());
        assertThat(signIn(basic("alice", "secret")).topics().list()).hasSize(2);
    }

    @Test
    void passwordThatWasVerifiedElsewhereDoesNotPassTheThrottle() {
        sessions.signIn(new Credentials(Optional.of(basic("alice", "secret")), List.of(), "192.0.2.2"))
                .join();
        guess("alice", 6);
        assertRefused(Reason.BROKER_BUSY, () -> signIn(basic("alice", "secret")));

        nanos.addAndGet(Duration.ofSeconds(1).toNanos());
        assertThat(signIn(basic("alice", "secret")).topics().list()).hasSize(2);
    }

    @Test
    void failedSignInsNameOnlyStoredUsersAndTokens() {
        AccessToken token = AccessToken.of("mq_old", "alice", "job", START, Optional.of(START), List.of());
        fixture.broker().accessEntries().put(token.toEntry(), Expected.NOTHING).join();

        for (String header :
                List.of(basic("alice", "x"), basic("hunter2", "x"), "Bearer mq_old", "Bearer mq_x", "Basic !")) {
            assertRefused(Reason.UNAUTHENTICATED, () -> signIn(header));
        }

        assertThat(events)
                .extracting(event -> event.user() + "/" + event.object())
                .containsExactly("alice/", "/", "alice/token " + token.id(), "/", "/");
        assertThat(events.toString()).doesNotContain("hunter2", "mq_old");
    }

    @Test
    void throttledAttemptsAreCountedInOneEvent() {
        guess("alice", 6);
        events.clear();
        for (int i = 0; i < 65; i++) {
            assertRefused(Reason.BROKER_BUSY, () -> signIn(basic("alice", "wrong" + guesses++)));
        }

        nanos.addAndGet(CoalescingAudit.PERIOD.toNanos());
        sessions.endUnauthorized();

        assertThat(events)
                .extracting(event -> event.user() + "/" + event.object())
                .containsExactly("alice/address 192.0.2.1", "alice/address 192.0.2.1");
        assertThat(events.get(1).detail()).startsWith("64 more within a minute");
    }

    @Test
    void changesAndDenialsAreAudited() {
        Session alice = signIn(basic("alice", "secret"));
        assertRefused(Reason.PERMISSION_DENIED, () -> alice.topics().delete("orders"));
        assertRefused(Reason.UNAUTHENTICATED, () -> signIn(basic("alice", "wrong")));
        allow("create topic:new");
        alice.topics().create("new", 1, TopicConfig.DEFAULTS).join();
        assertThat(events)
                .extracting(
                        event -> "%s %s %s %s".formatted(event.user(), event.action(), event.object(), event.outcome()))
                .containsExactly(
                        "alice delete topic 'orders' REFUSED",
                        "alice sign in  REFUSED",
                        "alice create topic 'new' DONE");
        assertThat(events).extracting(Audit.Event::address).containsOnly("192.0.2.1");
        assertThat(events.toString()).doesNotContain("wrong)", "secret");
    }

    static X509Certificate anyCertificate() throws Exception {
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init((KeyStore) null);
        return ((X509TrustManager) factory.getTrustManagers()[0]).getAcceptedIssuers()[0];
    }

    @Test
    void forwardedIdentityIsAcceptedOnlyFromClusterNodes() throws Exception {
        Session alice = signIn(basic("alice", "secret"));
        X509Certificate node = anyCertificate();
        Credentials forwardedCaller =
                new Credentials(Optional.empty(), List.of(node), "192.0.2.9", alice.forwardedCaller());
        Session there = sessions.signIn(forwardedCaller).join();
        assertThat(there.authorizer().caller()).isEqualTo(alice.authorizer().caller());
        assertRefused(Reason.PERMISSION_DENIED, () -> there.topics().delete("orders"));
        assertThat(events).extracting(Audit.Event::address).containsExactly("192.0.2.1");

        Credentials itself = new Credentials(Optional.empty(), List.of(node), "192.0.2.9");
        assertThat(sessions.signIn(itself).join().authorizer().caller().isKnown())
                .isFalse();

        Credentials pretended = new Credentials(Optional.empty(), List.of(), "192.0.2.9", alice.forwardedCaller());
        Session stranger = sessions.signIn(pretended).join();
        assertRefused(Reason.UNAUTHENTICATED, () -> stranger.topics().describe("orders"));
    }

    @Test
    void tokenCannotCreateAnotherToken() {
        AccessToken token = AccessToken.of("mq_secret", "alice", "job", START, Optional.empty(), List.of());
        fixture.broker().accessEntries().put(token.toEntry(), Expected.NOTHING).join();
        TokenAdministration job = signIn("Bearer mq_secret").tokens();
        assertRefused(
                Reason.PERMISSION_DENIED, () -> job.create(Optional.empty(), "more", Optional.empty(), List.of()));
        TokenAdministration alice = signIn(basic("alice", "secret")).tokens();
        assertThat(alice.create(Optional.empty(), "more", Optional.empty(), List.of())
                        .join()
                        .secret())
                .startsWith("mq_");
        assertThat(alice.list()).hasSize(2);
    }

    @Test
    void usersAndRulesSurviveARestart() throws Exception {
        fixture.restart();
        sessions = sessions(SignIn.REQUIRED);
        assertThat(signIn(basic("alice", "secret")).topics().list()).hasSize(2);
    }

    private Session aliceWith(QuotaLimit bound, long max) {
        Quota quota = new Quota(Subject.user("alice"), Map.of(bound, max));
        fixture.broker().accessEntries().put(quota.toEntry(), Expected.ANYTHING).join();
        return signIn(basic("alice", "secret"));
    }

    private static RecordBatch batchOf(int messages) {
        return RecordBatch.of(
                Collections.nCopies(messages, new Record(Optional.empty(), ByteBuffer.allocate(1), List.of())));
    }

    @Test
    void publisherOverQuotaIsPausedUntilQuotaRefills() {
        Session alice = aliceWith(QuotaLimit.PUBLISH_MESSAGES, 10);

        alice.publisher()
                .publishBatch("orders", OptionalInt.of(0), batchOf(30), Optional.empty())
                .join();

        assertThat(Duration.ofNanos(alice.publishPauseNanos())).hasSeconds(2);
        assertThatThrownBy(alice::requirePublishQuota)
                .isInstanceOfSatisfying(
                        BrokerException.class, e -> assertThat(e.retryAfter()).contains(Duration.ofSeconds(2)))
                .hasMessageContaining("quota of 10 messages per second");
        assertThat(alice.consumePauseNanos()).isZero();
        nanos.addAndGet(Duration.ofSeconds(2).toNanos());
        assertThat(alice.publishPauseNanos()).isZero();
    }

    @Test
    void messagesInFetchedBatchesCountAgainstTheQuota() {
        Session alice = aliceWith(QuotaLimit.CONSUME_MESSAGES, 10);
        alice.publisher()
                .publishBatch("orders", OptionalInt.of(0), batchOf(15), Optional.empty())
                .join();
        alice.publisher()
                .publishBatch("orders", OptionalInt.of(0), batchOf(25), Optional.empty())
                .join();

        alice.reader().fetchBatches("orders", 0, 0, 1 << 20, Duration.ZERO).join();

        assertThat(Duration.ofNanos(alice.consumePauseNanos())).hasSeconds(3);
        assertRefused(
                Reason.QUOTA_EXCEEDED,
                () -> alice.reader().fetch("orders", 0, 0, 1, 1 << 20, Duration.ZERO, bytes -> true));
    }

    @Test
    void topicCountsAgainstQuotaFromCreateRequestUntilDeletion() throws Exception {
        allow("all topic:*");
        Session alice = aliceWith(QuotaLimit.TOPICS, 2);
        assertRefused(Reason.INVALID_FIELD, () -> alice.topics().create("bad", -1, TopicConfig.DEFAULTS));
        var first = alice.topics().create("a", 1, TopicConfig.DEFAULTS);
        var second = alice.topics().create("b", 1, TopicConfig.DEFAULTS);
        assertRefused(Reason.QUOTA_EXCEEDED, () -> alice.topics().create("c", 1, TopicConfig.DEFAULTS));
        first.join();
        second.join();

        fixture.restart();
        sessions = sessions(SignIn.REQUIRED);
        Session again = signIn(basic("alice", "secret"));
        assertRefused(Reason.QUOTA_EXCEEDED, () -> again.topics().create("c", 1, TopicConfig.DEFAULTS));
        assertThat(again.topics().create("a", 1, TopicConfig.DEFAULTS).join().isNew())
                .isFalse();

        again.topics().delete("a").join();
        fixture.create("a", 1);
        assertThat(again.topics().create("c", 1, TopicConfig.DEFAULTS).join().isNew())
                .isTrue();
    }

    @Test
    void forwardedCallsDoNotCountAgainstConnectionQuota() throws Exception {
        Session alice = aliceWith(QuotaLimit.CONNECTIONS, 1);
        Credentials forwardedCaller =
                new Credentials(Optional.empty(), List.of(anyCertificate()), "192.0.2.9", alice.forwardedCaller());

        sessions.admit(
                new ClientConnection(),
                forwardedCaller,
                sessions.signIn(forwardedCaller).join());

        assertThat(alice.account().connections()).hasValue(0);
    }

    @Test
    void rejectsZeroQuota() {
        allow("administer cluster");
        AccessAdministration access = signIn(basic("alice", "secret")).access();

        assertThatThrownBy(() -> access.setQuota(new Quota(Subject.role("r"), Map.of(QuotaLimit.CONSUME_MESSAGES, 0L))))
                .hasMessage("consumeMessages must be at least 1, found 0; omit it for no limit");
    }

    @Test
    void concurrentSignInsWithSamePasswordAllSucceed() {
        Credentials alice = new Credentials(Optional.of(basic("alice", "secret")), List.of(), "192.0.2.1");

        var calls = Stream.generate(() -> sessions.signIn(alice)).limit(200).toList();

        assertThat(calls)
                .extracting(call -> call.join().authorizer().caller().name())
                .containsOnly("alice");
    }

    @Test
    void passwordGuessingFloodDoesNotBlockOtherSignIns() {
        for (int i = 0; i < 200; i++) {
            var _ = sessions.signIn(new Credentials(Optional.of(basic("alice", "guess" + i)), List.of(), "192.0.2.66"));
        }

        assertThat(signIn(basic("alice", "secret")).authorizer().caller().name())
                .isEqualTo("alice");
    }

    private Session aliceWithoutRoles() {
        put(new User("alice", Optional.of(TestPasswords.hash("secret")), Set.of(), ""));
        return signIn(basic("alice", "secret"));
    }

    @Test
    void statisticsIncludeOnlyVisibleResources() {
        allow("describe group:mine");
        fixture.publish("orders", "m");
        List.of("mine", "theirs")
                .forEach(group -> fixture.broker()
                        .groups()
                        .commit(group, "orders", 0, 0, "")
                        .join());
        WatchSession watch = aliceWithoutRoles().watch();

        Sample sample = watch.sample().join();

        assertThat(sample.topics()).extracting(each -> each.topic().name()).containsExactly("orders");
        assertThat(sample.readersOf(Set.of("orders"))).isEqualTo(Map.of("orders", new Sample.Readers(1, 1, 0)));
        assertThat(sample.nodes()).isEmpty();
        assertRefused(Reason.PERMISSION_DENIED, () -> watch.historyOfTopic("other"));
        assertRefused(Reason.PERMISSION_DENIED, () -> watch.historyOfGroup("theirs"));
    }

    @Test
    void listsAllowedOperationsPerResourceAndPerKind() {
        allow("delete topic:%u-*");
        Authorizer authorizer = aliceWithoutRoles().authorizer();

        assertThat(authorizer.operations(Kind.TOPIC, Optional.empty()))
                .containsExactly(Operation.PUBLISH, Operation.DESCRIBE, Operation.DELETE);
        assertThat(authorizer.operations(Kind.TOPIC, Optional.of("alice-1")))
                .containsExactly(Operation.DESCRIBE, Operation.DELETE);
        assertThat(authorizer.operations(Kind.CLUSTER, Optional.empty())).isEmpty();
        assertThat(events).isEmpty();
    }

    @Test
    void tailDeliversNothingAfterPermissionIsRevoked() {
        AccessRule rule = allow("consume topic:orders");
        WatchSession watch = aliceWithoutRoles().watch();
        Function<String, Query> from = cursor -> new Query(
                "orders", Optional.empty(), new Criteria(Optional.empty(), Map.of(), "", Filter.ALL), 1, 100, cursor);
        String end =
                watch.tail(from.apply(""), 0, Duration.ZERO).join().cursor().orElseThrow();
        CompletableFuture<Findings> tail = watch.tail(from.apply(end), 0, Duration.ofMinutes(1));

        fixture.broker().accessEntries().delete(rule.toEntry().key()).join();
        fixture.publish("orders", "secret");

        assertRefused(Reason.PERMISSION_DENIED, tail::join);
    }

    @Test
    void tokenCanRevokeOnlyItself() {
        TokenAdministration alice = signIn(basic("alice", "secret")).tokens();
        var own = alice.create(Optional.empty(), "own", Optional.empty(), List.of())
                .join();
        var other = alice.create(Optional.empty(), "other", Optional.empty(), List.of())
                .join();
        TokenAdministration holder = signIn("Bearer " + own.secret()).tokens();

        assertRefused(
                Reason.PERMISSION_DENIED, () -> holder.delete(other.token().id()));
        holder.delete(own.token().id()).join();

        assertThat(alice.list()).extracting(AccessToken::label).containsExactly("other");
    }

    @Test
    void auditLogFiltersByOutcomeAndOmitsDryRuns() {
        allow("administer cluster");
        allow("seek group:g");
        Session alice = signIn(basic("alice", "secret"));
        assertRefused(Reason.PERMISSION_DENIED, () -> alice.topics().delete("orders"));
        assertRefused(Reason.PERMISSION_DENIED, () -> alice.topics().delete("other"));
        List.of(true, false)
                .forEach(isDryRun -> alice.groups()
                        .seek(new SeekRequest("g", "orders", OptionalInt.empty(), StartPosition.LATEST, isDryRun))
                        .join());

        assertThat(alice.access().audit(1, Optional.of(Audit.Outcome.REFUSED)).join())
                .extracting(Audit.Event::object)
                .containsExactly("topic 'other'");
        assertThat(alice.access().audit(0, Optional.of(Audit.Outcome.DONE)).join())
                .hasSize(1);
    }

    private void guess(String user, int times) {
        for (int i = 0; i < times; i++) {
            assertRefused(Reason.UNAUTHENTICATED, () -> signIn(basic(user, "wrong" + guesses++)));
        }
    }

    @Test
    @Tag("slow")
    void successfulSignInDoesNotClearFailuresForOtherUsers() {
        guess("admin", 5);
        signIn(basic("alice", "secret"));
        guess("admin", 1);

        assertRefused(Reason.BROKER_BUSY, () -> signIn(basic("admin", "wrong")));
    }

    @Test
    @Tag("slow")
    void failedSignInsAreClearedByCorrectPasswordOrTimeout() {
        guess("alice", 5);
        signIn(basic("alice", "secret"));
        guess("alcie", 5);
        nanos.addAndGet(Duration.ofMinutes(15).toNanos());
        guess("alcie", 2);
    }

    @Test
    void groupPermissionRevealsNothingAboutHiddenTopic() {
        allow("all group:g");
        fixture.broker().groups().commit("g", "other", 0, 0, "").join();
        Session alice = aliceWithoutRoles();
        QueueSession queues = alice.queues();
        List<MessagePlace> first = List.of(new MessagePlace(0, 0));

        for (String topic : List.of("other", "missing")) {
            List<ThrowingCallable> calls = List.of(
                    () -> alice.groups().commit("g", topic, 0, 0, "").join(),
                    () -> alice.groups().commit("g", topic, 0, 0, "", 1).join(),
                    () -> alice.groups().commitFetched("g", topic, 0, 0, "", 1).join(),
                    () -> alice.groups().offsets("g", topic),
                    () -> alice.groups()
                            .seekTopic(new SeekRequest("g", topic, OptionalInt.empty(), StartPosition.LATEST, true))
                            .join(),
                    () -> queues.free(topic, "g", first).join(),
                    () -> queues.skip(topic, "g", first).join(),
                    () -> alice.plans()
                            .redrive(topic, "g", dryRun(FailureFilter.ANY), Optional.empty())
                            .join(),
                    () -> alice.plans()
                            .discard(
                                    topic,
                                    "g",
                                    new DiscardRequest(
                                            DeliveryState.DEAD,
                                            FailureFilter.ANY,
                                            Optional.empty(),
                                            Optional.empty(),
                                            true),
                                    Optional.empty())
                            .join());
            calls.forEach(call -> assertRefused(Reason.PERMISSION_DENIED, call));
            for (RedriveRequest.Action action : RedriveRequest.Action.values()) {
                assertRefused(
                        Reason.PERMISSION_DENIED,
                        () -> queues.redrive(topic, "g", RedriveRequest.of(action))
                                .join());
            }
        }
    }

    private static RedriveSelection dryRun(FailureFilter filter) {
        return new RedriveSelection(
                RedriveRequest.of(RedriveRequest.Action.START), List.of(DeliveryState.DEAD), filter, true);
    }

    @Test
    void selectingDeadLettersByPatternOrSearchNeedsConsume() {
        allow("all group:g");
        allow("describe topic:other");
        PlanSession plans = aliceWithoutRoles().plans();
        FailureFilter byPattern = new FailureFilter(Optional.empty(), Optional.empty(), Optional.of("card <*>"), "");

        for (FailureFilter filter : List.of(byPattern, FailureFilter.containing("card"))) {
            assertRefused(
                    Reason.PERMISSION_DENIED,
                    () -> plans.redrive("other", "g", dryRun(filter), Optional.empty())
                            .join());
        }
    }

    @Test
    void groupDescriptionAndSeekOmitHiddenTopics() {
        allow("all group:g");
        for (String topic : List.of("orders", "other")) {
            fixture.publish(topic, "m");
            fixture.broker().groups().commit("g", topic, 0, 0, "").join();
            for (int i = 0; i < 3; i++) {
                fixture.broker()
                        .groups()
                        .stuckReaders()
                        .recordDisconnect(new StuckReaders.Reader("g", "", topic, 0), 0, 1, "");
            }
        }
        Session alice = aliceWithoutRoles();

        assertThat(alice.groups().describe("g").topics()).containsExactly("orders");
        assertThat(alice.groups().describe("g").problems())
                .singleElement()
                .asString()
                .contains("'orders'");
        assertThat(alice.watch().sample().join().groups().toString())
                .contains("orders")
                .doesNotContain("other");
        assertThat(alice.plans()
                        .seekAllTopics("g", StartPosition.LATEST, false, Confirmation.NONE)
                        .join()
                        .result())
                .hasSize(1);
        assertThat(fixture.broker().groups().offsets("g", "other").get(0).committed())
                .hasValue(0);
    }

    private User user(String name) {
        return fixture.broker().accessEntries().policy().user(name).orElseThrow();
    }

    @Test
    void passwordChangeDoesNotRestoreConcurrentlyRemovedRole() throws Exception {
        AccessAdministration alice = signIn(basic("alice", "secret")).access();
        afterHashing.set(() -> put(user("alice").withRoles(Set.of("viewer"))));

        User altered =
                alice.alterUser("alice", Optional.of("new"), Optional.empty()).join();

        assertThat(altered.roles()).containsExactly("viewer");
        fixture.restart();
        sessions = sessions(SignIn.REQUIRED);
        assertThat(signIn(basic("alice", "new")).authorizer().caller().roles()).containsExactly("viewer");
    }

    @Test
    void rejectsTokenCreationForDeletedOwner() {
        AccessToken late = AccessToken.of("mq_late", "gone", "job", START, Optional.empty(), List.of());

        assertRefused(
                Reason.USER_NOT_FOUND,
                () -> fixture.broker()
                        .accessEntries()
                        .put(late.toEntry(), Expected.ANYTHING)
                        .join());
    }

    @Test
    void configuredAdministratorIsReappliedOnlyWhenOriginChanges() {
        User first = new User("root", Optional.of("first"), Set.of("admin"), "1");
        put(first);
        AccessAdministration administration = administration();
        administration
                .alterUser("root", Optional.empty(), Optional.of(Set.of()))
                .join();

        put(first);
        assertThat(user("root")).isEqualTo(first.withRoles(Set.of()));

        put(new User("root", Optional.of("second"), Set.of("admin"), "2"));
        assertThat(user("root").roles()).containsExactly("admin");
    }

    private AccessAdministration administration() {
        allow("administer cluster");
        return signIn(basic("alice", "secret")).access();
    }

    @Test
    void signInAcceptsPasswordOfMaximumLength() {
        String longest = "x".repeat(Passwords.CHARS_MAX);
        administration().createUser("bob", Optional.of(longest), Set.of()).join();

        assertThat(signIn(basic("bob", longest)).authorizer().caller().name()).isEqualTo("bob");
        assertThatThrownBy(() -> signIn(basic("bob", longest + "x"))).hasMessageContaining("more than 1000");
    }

    @Test
    void externalIdentityCannotImpersonateLocalUserWithPassword() {
        sessions = sessions(SignIn.REQUIRED, new TrustingUsers());
        put(new User("bob", Optional.empty(), Set.of("viewer"), ""));

        assertThatThrownBy(() -> signIn("Bearer alice"))
                .hasMessageContaining("'alice' is a local user with a password")
                .cause()
                .hasFieldOrPropertyWithValue("metadata", Map.of("local_user", "alice"));
        assertThat(events).extracting(Audit.Event::user).containsExactly("alice");
        assertRefused(Reason.UNAUTHENTICATED, () -> signIn(basic("ALICE", "any")));
        Session bob = signIn("Bearer bob");
        assertThat(bob.authorizer().caller().roles()).containsExactlyInAnyOrder("viewer", "staff");

        put(new User("bob", Optional.of("hash"), Set.of(), ""));
        assertRefused(Reason.UNAUTHENTICATED, bob.topics()::list);
    }

    @Test
    @Tag("slow")
    void unknownNameIsRefusedAndThrottledWhileAnIdentityStoreFails() {
        sessions = sessions(SignIn.REQUIRED, new TrustingUsers() {
            @Override
            public Optional<Identity> find(String user, char[] password) {
                throw new IllegalStateException("the directory is down");
            }
        });

        guess("ghost", 6);

        assertRefused(Reason.BROKER_BUSY, () -> signIn(basic("ghost", "wrong")));
    }

    @Test
    void userNameWithColonsCanHaveRulesButNoPassword() {
        String name = "system:serviceaccount:shop:worker";
        sessions = sessions(SignIn.REQUIRED, new TrustingUsers());
        AccessAdministration access = administration();
        assertRefused(Reason.INVALID_NAME, () -> access.createUser(name, Optional.of("secret"), Set.of()));
        access.createUser(name, Optional.empty(), Set.of("read:orders")).join();
        assertRefused(Reason.INVALID_NAME, () -> access.alterUser(name, Optional.of("secret"), Optional.empty()));

        access.addRule(true, Subject.user(name), Permission.parse("consume topic:orders"))
                .join();
        access.addRule(true, Subject.role("read:orders"), Permission.parse("consume topic:other"))
                .join();

        assertThat(signIn("Bearer " + name).topics().list()).hasSize(2);
    }

    /**
     * A fake identity provider that accepts all credentials. A bearer token is used as the user name. In a password
     * sign-in, the user name is converted to lower case.
     */
    private static class TrustingUsers implements ExternalUsers {
        @Override
        public Optional<Identity> find(String user, char[] password) {
            return Optional.of(verify(user.toLowerCase(Locale.ROOT)).join());
        }

        @Override
        public CompletableFuture<Identity> verify(String token) {
            return CompletableFuture.completedFuture(Identity.ofName(token, Set.of("staff"), START.plusSeconds(60)));
        }
    }

    private final class KeptAudit implements Audit {
        @Override
        public void add(Event event) {
            events.add(event);
        }

        @Override
        public CompletableFuture<List<Event>> last(int eventsMax) {
            return CompletableFuture.completedFuture(
                    events.stream().skip(Math.max(0, events.size() - eventsMax)).toList());
        }
    }

    @Test
    void refusalNamesTheRequestAndThePermission() {
        put(new User("alice", Optional.of(TestPasswords.hash("secret")), Set.of(), ""));

        assertThatThrownBy(() -> signIn(basic("alice", "secret")).clients().disconnect("1"))
                .hasMessageStartingWith("'alice' may not close connections, which needs 'alter' on the cluster;");
    }
}
