package io.mq.core.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.mq.core.access.AccessEntry;
import io.mq.core.access.AccessRule;
import io.mq.core.access.AccessToken;
import io.mq.core.access.Permission;
import io.mq.core.access.SignIn;
import io.mq.core.access.Subject;
import io.mq.core.access.User;
import io.mq.core.broker.BrokerFixture;
import io.mq.core.command.access.PutAccessEntryCommand.Expected;
import io.mq.core.config.TrustedProxies;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.queue.lease.LeasedMessage;
import io.mq.core.queue.lease.WorkRequest;
import io.mq.core.session.auth.CertificateUsers;
import io.mq.core.session.auth.Credentials;
import io.mq.core.session.auth.ExternalUsers;
import io.mq.core.session.auth.ForwardedCaller;
import io.mq.core.session.auth.Identity;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * A broker that requires authentication, with the topics "news" and "payroll". Users authenticate with tokens, which
 * avoids the cost of bcrypt.
 */
abstract class SessionFixture {

    final Queue<Audit.Event> auditEvents = new ConcurrentLinkedQueue<>();
    volatile Instant now = Instant.parse("2026-01-01T00:00:00Z");

    BrokerFixture fixture;
    Sessions sessions;
    Session admin;

    @BeforeEach
    void start(@TempDir Path directory) {
        fixture = new BrokerFixture(directory);
        fixture.start();
        fixture.create("news", 1);
        fixture.create("payroll", 1);
        openSessions();
    }

    void openSessions() {
        sessions = new Sessions(
                fixture.broker(),
                new SessionConfig(SignIn.REQUIRED, CertificateUsers.COMMON_NAME, TrustedProxies.NONE, true),
                chain -> !chain.isEmpty(),
                ExternalUsers.NONE,
                auditEvents::add,
                new SessionPlatform(() -> now, () -> now.toEpochMilli() * 1_000_000, new Random(1)));
        admin = user("admin", "admin");
    }

    @AfterEach
    void stop() throws IOException {
        fixture.close();
    }

    /** Creates a user and signs them in. */
    Session user(String name, String... roles) {
        put(new User(name, Optional.empty(), Set.of(roles), "").toEntry());
        put(AccessToken.of("mq_" + name, name, "test", now, Optional.empty(), List.of())
                .toEntry());
        return sessions.signIn(new Credentials(Optional.of("Bearer mq_" + name), List.of(), "192.0.2.1"))
                .join();
    }

    /**
     * Returns the session of a user whom another node has authenticated. The fixture treats every certificate chain as
     * that of a cluster node.
     */
    Session forwarded(String name) {
        return forwarded(new Identity.Known(name));
    }

    Session forwarded(Identity identity) {
        String header = ForwardedCaller.encode(identity, "192.0.2.1");
        return sessions.signIn(
                        new Credentials(Optional.empty(), List.of(anyCertificate()), "192.0.2.9", Optional.of(header)))
                .join();
    }

    private static X509Certificate anyCertificate() {
        try {
            return SessionsTest.anyCertificate();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    void allow(String user, String permission) {
        put(new AccessRule(true, Subject.user(user), Permission.parse(permission)).toEntry());
    }

    void deny(String user, String permission) {
        put(new AccessRule(false, Subject.user(user), Permission.parse(permission)).toEntry());
    }

    void put(AccessEntry entry) {
        fixture.broker().accessEntries().put(entry, Expected.ANYTHING).join();
    }

    /** Returns the request of a worker in the queue group "w". */
    static WorkRequest work(String topic) {
        return new WorkRequest(topic, "w", "worker", "test", Optional.of(Duration.ofHours(1)));
    }

    static List<LeasedMessage> receive(Session session, String topic, Duration wait) {
        return session.queues().receive(work(topic), 1, wait).join().open().join();
    }

    static BrokerException assertRefused(Reason reason, ThrowingCallable call) {
        Throwable thrown = catchThrowable(call);
        assertThat(thrown).as("a refusal with %s", reason).isNotNull();
        assertThat(Failures.cause(thrown))
                .isInstanceOfSatisfying(
                        BrokerException.class, e -> assertThat(e.reason()).isEqualTo(reason));
        return (BrokerException) Failures.cause(thrown);
    }
}
