package io.mq.jms;

import static javax.transaction.xa.XAResource.TMFAIL;
import static javax.transaction.xa.XAResource.TMJOIN;
import static javax.transaction.xa.XAResource.TMNOFLAGS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.client.RealBroker;
import io.mq.client.internal.transaction.BranchId;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.ResourceAllocationRuntimeException;
import jakarta.jms.XAJMSContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** How sessions behave after timeouts, outages and limits, against a broker in this process. */
@Timeout(90)
class SessionFailuresTest {
    private static final Queue ORDERS = new MqQueue("orders");
    private static final Xid BRANCH = new BranchId(1, "01", "01");

    private RealBroker broker;
    private MqXAConnectionFactory factory;
    private JMSContext plain;

    @BeforeEach
    void start(@TempDir Path directory) {
        broker = new RealBroker(directory);
        broker.start();
        factory = new MqXAConnectionFactory(
                "127.0.0.1:" + broker.port() + "?idleTimeoutMillis=0&transactionBytesMax=1024");
        plain = factory.createContext();
    }

    @AfterEach
    void stop() throws IOException {
        plain.close();
        broker.stop();
    }

    @Test
    void disconnectFailsAReceiveAndIsReported() throws Exception {
        CompletableFuture<JMSException> reported = new CompletableFuture<>();
        plain.setExceptionListener(reported::complete);
        JMSConsumer consumer = plain.createConsumer(ORDERS);
        FutureTask<Message> receive = new FutureTask<>(consumer::receive);
        new Thread(receive).start();

        broker.disconnectClients();

        assertThat(reported.get().getErrorCode()).isEqualTo("CLIENT_DISCONNECTED");
        assertThatThrownBy(receive::get).cause().hasFieldOrPropertyWithValue("errorCode", "CLIENT_DISCONNECTED");
        assertThatThrownBy(consumer::receiveNoWait).hasFieldOrPropertyWithValue("errorCode", "CLIENT_DISCONNECTED");
        plain.createProducer().send(ORDERS, "a");
        assertThat(plain.createConsumer(ORDERS).receiveBody(String.class)).isEqualTo("a");
    }

    @Test
    void disconnectOfAStuckListenerIsReportedAndFreesItsMessage() throws Exception {
        CompletableFuture<JMSException> reported = new CompletableFuture<>();
        CompletableFuture<Void> redelivered = new CompletableFuture<>();
        plain.createProducer().send(ORDERS, "a");
        try (JMSContext stuck = factory.createContext()) {
            stuck.setExceptionListener(reported::complete);
            stuck.createConsumer(ORDERS).setMessageListener(message -> {
                broker.disconnectClients();
                redelivered.join();
            });
            try {
                assertThat(reported.get().getErrorCode()).isEqualTo("CLIENT_DISCONNECTED");
                assertThat(plain.createConsumer(ORDERS).receive().getJMSRedelivered())
                        .isTrue();
            } finally {
                redelivered.complete(null);
            }
        }
    }

    @Test
    void listenersExceptionIsTheDeadLettersReason() throws Exception {
        plain.createProducer().send(ORDERS, "a");
        try (JMSContext failing = factory.createContext()) {
            failing.createConsumer(ORDERS).setMessageListener(message -> {
                throw new IllegalArgumentException("unpaid", new IOException("refused"));
            });

            assertThat(plain.createConsumer(new MqQueue("orders.dlq")).receive().getStringProperty("mq.dead.reason"))
                    .endsWith("unpaid; caused by: java.io.IOException: refused");
        }
    }

    @Test
    void workAfterATransactionManagersTimeoutDoesNotEscapeTheTransaction() throws Exception {
        plain.createProducer().send(ORDERS, "a");
        try (XAJMSContext context = factory.createXAContext()) {
            XAResource resource = context.getXAResource();
            JMSConsumer consumer = context.createConsumer(ORDERS);
            resource.start(BRANCH, TMNOFLAGS);
            FutureTask<Void> timeout = new FutureTask<>(() -> {
                resource.end(BRANCH, TMFAIL);
                resource.rollback(BRANCH);
                return null;
            });
            new Thread(timeout).start();
            timeout.get();

            assertThatThrownBy(consumer::receive).hasMessageContaining("rolled back");
            assertThatThrownBy(() -> context.createProducer().send(ORDERS, "b")).hasMessageContaining("rolled back");

            resource.start(BRANCH, TMNOFLAGS);
            resource.end(BRANCH, TMFAIL);
            resource.rollback(BRANCH);
            assertThat(remaining(consumer)).containsExactly("a");
        }
    }

    @Test
    void messageThatAFailedBranchRefusesIsDeliveredOnce() throws Exception {
        plain.createProducer().send(ORDERS, "a");
        try (XAJMSContext context = factory.createXAContext();
                XAJMSContext joined = factory.createXAContext()) {
            JMSConsumer consumer = context.createConsumer(ORDERS);
            context.getXAResource().start(BRANCH, TMNOFLAGS);
            joined.getXAResource().start(BRANCH, TMJOIN);
            joined.getXAResource().end(BRANCH, TMFAIL);

            assertThatThrownBy(consumer::receive).hasMessageContaining("rolled back");
            context.getXAResource().end(BRANCH, TMFAIL);
            context.getXAResource().rollback(BRANCH);

            assertThat(remaining(consumer)).containsExactly("a");
        }
    }

    @Test
    void rollbackOfAFullTransactionKeepsTheOrder() {
        sendNumbers();
        try (JMSContext context = factory.createContext(JMSContext.SESSION_TRANSACTED)) {
            JMSConsumer consumer = context.createConsumer(ORDERS);
            assertThatThrownBy(() -> remaining(consumer)).hasMessageContaining("TRANSACTION_TOO_LARGE");

            context.rollback();

            assertThat(consumer.receiveBody(String.class)).isEqualTo("0");
        }
    }

    @Test
    void listenerResumesAfterItsFullTransactionIsCommitted() throws Exception {
        sendNumbers();
        try (JMSContext context = factory.createContext(JMSContext.SESSION_TRANSACTED)) {
            CompletableFuture<JMSException> full = new CompletableFuture<>();
            CompletableFuture<Message> resumed = new CompletableFuture<>();
            context.setExceptionListener(full::complete);
            context.createConsumer(ORDERS).setMessageListener(message -> {
                if (full.isDone()) {
                    resumed.complete(message);
                }
            });
            full.get();

            context.commit();

            assertThat(resumed.get().getJMSRedelivered()).isFalse();
        }
    }

    @Test
    void repeatedAcknowledgeDoesNotHideAnUnconfirmedOne() throws IOException {
        plain.createProducer().send(ORDERS, "a");
        try (JMSContext context = factory.createContext(JMSContext.CLIENT_ACKNOWLEDGE)) {
            context.createConsumer(ORDERS).receive();
            broker.stop();
            try {
                for (int attempt = 0; attempt < 2; attempt++) {
                    Thread.currentThread().interrupt();
                    assertThatThrownBy(context::acknowledge).isInstanceOf(JMSRuntimeException.class);
                }
            } finally {
                Thread.interrupted();
                broker.start();
            }
        }
    }

    /** Spring interrupts a receive call when it shuts down, and then closes on that thread. */
    @Test
    void interruptedThreadReleasesItsSubscriptionBeforeCloseReturns() {
        for (int i = 0; i < 10; i++) {
            JMSConsumer consumer = plain.createConsumer(new MqTopic("prices"));
            Thread.currentThread().interrupt();
            consumer.close();
            assertThat(Thread.interrupted()).isTrue();
            assertThat(broker.claims()).isZero();
        }
    }

    @Test
    @Tag("slow")
    void moreConsumersThanASocketHasStreamsLeaveRoomForCommits() {
        try (JMSContext context = factory.createContext(JMSContext.SESSION_TRANSACTED)) {
            for (int i = 0; i < 1000; i++) {
                context.createConsumer(new MqQueue("idle" + i % 10));
            }
            plain.createProducer().send(ORDERS, "a");
            context.createConsumer(ORDERS).receive();
            context.commit();
        }

        assertThat(remaining(plain.createConsumer(ORDERS))).isEmpty();
    }

    /** Sends more messages than one transaction can acknowledge. */
    private void sendNumbers() {
        for (int i = 0; i < 80; i++) {
            plain.createProducer().send(ORDERS, String.valueOf(i));
        }
    }

    private static List<String> remaining(JMSConsumer consumer) {
        return Stream.generate(() -> consumer.receiveBodyNoWait(String.class))
                .takeWhile(Objects::nonNull)
                .toList();
    }

    @Test
    void sendWithANewIdFailsWhileTheMemoryIsFull() {
        Queue busy = new MqQueue("busy");
        plain.createProducer().send(ORDERS, "first");
        // After these sends, the queue has a batching producer.
        for (int i = 0; i < 20; i++) {
            plain.createProducer().send(busy, "m");
        }
        broker.fillMetadataMemory();

        for (Queue queue : List.of(ORDERS, busy)) {
            assertThatThrownBy(() -> plain.createProducer()
                            .setProperty("_AMQ_DUPL_ID", "a")
                            .send(queue, "m"))
                    .isInstanceOf(ResourceAllocationRuntimeException.class)
                    .hasMessageContaining("deduplication ids");
        }
    }
}
