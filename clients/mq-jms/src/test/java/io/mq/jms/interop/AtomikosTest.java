package io.mq.jms.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.atomikos.icatch.jta.UserTransactionManager;
import com.atomikos.jms.AtomikosConnectionFactoryBean;
import io.mq.jms.WithXaBroker;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.jms.listener.DefaultMessageListenerContainer;
import org.springframework.jms.listener.SessionAwareMessageListener;
import org.springframework.transaction.jta.JtaTransactionManager;

/**
 * Moves messages with Spring's listener container under Atomikos. When a transaction times out, the container replaces
 * its shared connection, and Atomikos ends the other consumers' branches from that thread.
 *
 * <p>The system property {@code mq.test.runs} sets the number of runs.
 */
@Tag("slow")
class AtomikosTest extends WithXaBroker {
    private static final int MESSAGES = 40;
    private static final String LOG_DIRECTORY = "com.atomikos.icatch.log_base_dir";

    /** Exceeds the transaction timeout. */
    private static final Duration SLOW_WORK = Duration.ofMillis(1400);

    private static UserTransactionManager manager;
    private static AtomikosConnectionFactoryBean pool;

    private final Queue invoices = newQueue();
    private final Set<String> seen = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> timedOut = new CompletableFuture<>();

    @BeforeAll
    static void startAtomikos(@TempDir Path directory) throws Exception {
        System.setProperty(LOG_DIRECTORY, directory.toString());
        manager = new UserTransactionManager();
        manager.setForceShutdown(true);
        manager.init();
        pool = new AtomikosConnectionFactoryBean();
        pool.setUniqueResourceName("mq");
        pool.setXaConnectionFactory(factory);
        pool.setMaxPoolSize(20);
        pool.init();
    }

    @AfterAll
    static void stopAtomikos() {
        pool.close();
        manager.close();
        System.clearProperty(LOG_DIRECTORY);
    }

    static IntStream runs() {
        return IntStream.rangeClosed(1, Integer.getInteger("mq.test.runs", 2));
    }

    @ParameterizedTest
    @MethodSource("runs")
    void throwingAndSlowListenersMoveEachMessageExactlyOnce(int run) throws Exception {
        List<String> sent =
                IntStream.range(0, MESSAGES).mapToObj(String::valueOf).toList();
        List<String> moved = new ArrayList<>();
        DefaultMessageListenerContainer container = startContainer(run);
        try (JMSConsumer results = plain.createConsumer(invoices)) {
            plain.createProducer().send(orders, sent.get(0));
            timedOut.get();
            sent.stream().skip(1).forEach(text -> plain.createProducer().send(orders, text));
            Stream.generate(() -> results.receiveBody(String.class, 60_000))
                    .takeWhile(Objects::nonNull)
                    .limit(MESSAGES)
                    .forEach(moved::add);
        } finally {
            container.shutdown();
        }

        moved.addAll(drain(invoices));
        assertThat(moved).containsExactlyInAnyOrderElementsOf(sent);
        assertThat(drain(orders)).isEmpty();
    }

    /** Without Spring's transaction manager, the template creates a session for each message. */
    @Test
    void templateReceivesAWholeGroupInAPlainJtaTransaction() throws Exception {
        List<String> sent = List.of("a", "b", "c");
        sent.forEach(
                text -> plain.createProducer().setProperty("JMSXGroupID", "g").send(orders, text));
        JmsTemplate template = new JmsTemplate(pool);
        template.setSessionTransacted(true);
        template.setReceiveTimeout(JmsTemplate.RECEIVE_TIMEOUT_NO_WAIT);

        manager.setTransactionTimeout(120);
        manager.begin();
        List<Object> received = Stream.generate(() -> template.receiveAndConvert(orders))
                .limit(sent.size())
                .toList();
        manager.commit();

        assertThat(received).isEqualTo(sent);
        assertThat(drain(orders)).isEmpty();
    }

    private DefaultMessageListenerContainer startContainer(int run) {
        DefaultMessageListenerContainer container = new DefaultMessageListenerContainer();
        container.setConnectionFactory(pool);
        container.setTransactionManager(new JtaTransactionManager(manager, manager));
        container.setTransactionTimeout(1);
        container.setSessionTransacted(true);
        container.setCacheLevel(DefaultMessageListenerContainer.CACHE_CONSUMER);
        container.setConcurrentConsumers(4);
        container.setReceiveTimeout(300);
        container.setRecoveryInterval(10);
        container.setDestination(orders);
        container.setErrorHandler(expected -> {});
        container.setMessageListener(
                (SessionAwareMessageListener<TextMessage>) (message, session) -> move(message.getText(), session, run));
        container.afterPropertiesSet();
        container.start();
        return container;
    }

    private void move(String text, Session session, int run) throws JMSException {
        boolean isFirstAttempt = seen.add(text);
        if (isFirstAttempt && text.equals("0")) {
            await().pollDelay(SLOW_WORK).forever().until(() -> true);
            timedOut.complete(null);
        }
        session.createProducer(invoices).send(session.createTextMessage(text));
        if (isFirstAttempt && (Integer.parseInt(text) + run) % 5 == 0) {
            throw new IllegalArgumentException("simulated");
        }
    }
}
