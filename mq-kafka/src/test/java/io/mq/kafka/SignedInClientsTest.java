package io.mq.kafka;

import static io.mq.kafka.RequestSamples.TOPIC;
import static io.mq.kafka.TestUsers.PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mq.core.access.Quota;
import io.mq.core.access.QuotaLimit;
import io.mq.core.access.Subject;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.apache.kafka.common.security.oauthbearer.internals.secured.BasicOAuthBearerToken;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests quotas, the login throttle and a real client on a node where authentication is optional. */
class SignedInClientsTest {

    private static final String TOKEN = "mq_job";

    @RegisterExtension
    final TestKafka kafka = TestKafka.with("mq.access.sign-in=optional");

    @BeforeEach
    void addUser() {
        TestUsers.addUser(kafka, "job", "admin");
        TestUsers.addToken(kafka, TOKEN, "job");
        RequestSamples.createTopic(kafka);
    }

    /** Supplies the token to Kafka's client, as an application's own handler would. */
    public static final class TokenHandler implements AuthenticateCallbackHandler {

        @Override
        public void configure(Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {}

        @Override
        public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
            if (!(callbacks[0] instanceof OAuthBearerTokenCallback callback)) {
                throw new UnsupportedCallbackException(callbacks[0]);
            }
            long now = System.currentTimeMillis();
            callback.token(new BasicOAuthBearerToken(TOKEN, Set.of(), now + 3_600_000, "job", now));
        }

        @Override
        public void close() {}
    }

    @Test
    void javaProducerSignsInWithOauthBearerAndItsUsageIsCounted() throws Exception {
        var producer = kafka.producer(
                "security.protocol=SASL_PLAINTEXT",
                "sasl.mechanism=OAUTHBEARER",
                "sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;",
                "sasl.login.callback.handler.class=" + TokenHandler.class.getName());

        producer.send(new ProducerRecord<>(TOPIC, new byte[10])).get();

        assertThat(kafka.sessions().accounts()).singleElement().satisfies(account -> {
            assertThat(account.user()).isEqualTo("job");
            assertThat(account.published().messages()).isEqualTo(1);
        });
    }

    @Test
    void producerAndConsumerOverTheirQuotasAreThrottled() {
        Map<QuotaLimit, Long> limits = Map.of(QuotaLimit.PUBLISH_BYTES, 1024L, QuotaLimit.CONSUME_BYTES, 1024L);
        TestUsers.put(kafka, new Quota(Subject.user("job"), limits).toEntry());
        RawClient producer = kafka.connect();
        RawClient consumer = kafka.connect();
        TestUsers.plain(producer, "job", PASSWORD);
        TestUsers.plain(consumer, "job", PASSWORD);
        MemoryRecords large = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[500_000]));

        producer.send(RequestSamples.produce(large), 9);
        AbstractResponse produced = producer.receiveResponse();
        consumer.send(RequestSamples.of(ApiKeys.FETCH, 12), 12);
        AbstractResponse fetched = consumer.receiveResponse();

        assertThat(List.of(produced, fetched)).allSatisfy(response -> {
            assertThat(response.errorCounts()).containsOnlyKeys(Errors.NONE);
            assertThat(response.throttleTimeMs()).isPositive();
        });
    }

    @Test
    void requestAfterTheTokenHasEndedGetsADisconnectInsteadOfAFatalError() {
        var token = TestUsers.addToken(kafka, "mq_ending", "job");
        RawClient client = kafka.connect();
        TestUsers.bearer(client, "mq_ending");

        kafka.broker().accessEntries().delete(token.key()).join();

        assertThatThrownBy(() -> client.call(RequestSamples.of(ApiKeys.HEARTBEAT, 3), 3))
                .isInstanceOf(UncheckedIOException.class);
    }

    @Test
    void passwordGuessingIsThrottledByClosingTheConnection() {
        int[] guesses = {0};

        await().until(() -> {
            try (RawClient client = kafka.connect()) {
                assertThat(TestUsers.plain(client, "job", "guess" + guesses[0]++)
                                .errorCode())
                        .isEqualTo(Errors.SASL_AUTHENTICATION_FAILED.code());
                return false;
            } catch (UncheckedIOException closed) {
                return true;
            }
        });

        assertThat(guesses[0]).isGreaterThan(5);
    }
}
