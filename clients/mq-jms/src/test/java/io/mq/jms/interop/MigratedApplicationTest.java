package io.mq.jms.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mq.jms.MqConnectionFactory;
import io.mq.jms.MqQueue;
import io.mq.jms.MqTopic;
import io.mq.jms.WithXaBroker;
import io.mq.jms.internal.client.AttemptsCheck;
import jakarta.jms.Connection;
import jakarta.jms.InvalidDestinationRuntimeException;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.jms.connection.CachingConnectionFactory;

/** Checks what an application from another broker expects of names, delivery attempts and health checks. */
@Tag("slow")
@Timeout(180)
class MigratedApplicationTest extends WithXaBroker {

    private static MqConnectionFactory factory(String options) {
        return new MqConnectionFactory("127.0.0.1:" + broker.port() + "?idleTimeoutMillis=0" + options);
    }

    @Test
    void secondDestinationOfATopicIsRefused() {
        try (JMSContext first = factory("").createContext();
                JMSContext second = factory("&requestTimeoutMillis=11000").createContext()) {
            first.createProducer().send(new MqQueue("report 24"), "a").send(new MqQueue("queue://report 24"), "b");

            assertThatThrownBy(() -> first.createConsumer(new MqQueue("report_2024")))
                    .isInstanceOf(InvalidDestinationRuntimeException.class);
            assertThatThrownBy(() -> second.createProducer().send(new MqTopic("report 24"), "c"))
                    .hasMessageContaining("'topic://report 24' would share its messages with 'queue://report 24'");
        }
    }

    @Test
    void attemptsCanBeUnlimited() throws Exception {
        try (JMSContext context = factory("&maxAttempts=-1").createContext(JMSContext.SESSION_TRANSACTED)) {
            JMSConsumer consumer = context.createConsumer(new MqQueue("patient"));
            context.createProducer().send(new MqQueue("patient"), "a");
            context.commit();

            for (int attempt = 1; attempt <= 12; attempt++) {
                assertThat(consumer.receive().getIntProperty("JMSXDeliveryCount"))
                        .isEqualTo(attempt);
                context.rollback();
            }
        }
    }

    @Test
    void maxAttemptsWithoutEffectIsLogged() throws Exception {
        BlockingQueue<String> lines = new LinkedBlockingQueue<>();
        Logger log = Logger.getLogger(AttemptsCheck.class.getName());
        log.setFilter(line -> lines.add(new SimpleFormatter().formatMessage(line)));
        try (JMSContext first = factory("&maxAttempts=-1").createContext();
                JMSContext second = factory("&maxAttempts=3").createContext()) {
            List<JMSContext> both = List.of(first, second);

            both.forEach(context -> context.createConsumer(new MqQueue("jobs")));
            assertThat(lines.take()).contains("exists with -1", "mq group alter jobs --max-attempts 3");

            second.createProducer().send(new MqQueue("jobs"), "not logged again");
            both.forEach(context -> context.createSharedDurableConsumer(new MqTopic("prices"), "billing"));
            assertThat(lines.take()).contains("billing --max-attempts 3");
        } finally {
            log.setFilter(null);
        }
    }

    /** The request timeout is so long that the exception listener cannot be what reveals the outage. */
    @Test
    void healthOfACachedConnectionFollowsTheBroker() throws Exception {
        var cache = new CachingConnectionFactory(factory("&requestTimeoutMillis=600000"));
        try (Connection ofListeners = cache.createConnection()) {
            ofListeners.start();
            broker.stop();
            try {
                await().atMost(Duration.ofMinutes(1)).until(() -> !isUp(cache));
                assertThat(ofListeners.getMetaData().getJMSMajorVersion()).isEqualTo(3);
            } finally {
                broker.start();
            }
            await().atMost(Duration.ofMinutes(1)).until(() -> isUp(cache));
        } finally {
            cache.destroy();
        }
    }

    /** Makes the calls of Spring Boot's {@code JmsHealthIndicator}. */
    private static boolean isUp(CachingConnectionFactory cache) {
        try (Connection connection = cache.createConnection()) {
            connection.start();
            return connection.getMetaData().getJMSProviderName() != null;
        } catch (JMSException down) {
            return false;
        }
    }
}
