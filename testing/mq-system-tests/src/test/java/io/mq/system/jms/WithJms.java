package io.mq.system.jms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.client.MqClient;
import io.mq.jms.MqXAConnectionFactory;
import io.mq.jms.internal.context.Unchecked;
import io.mq.system.SharedServer;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import jakarta.jms.XAConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.ExtendWith;

/** Gives each test a started connection to the shared server, and a queue and a topic of its own. */
@ExtendWith(SharedServer.class)
abstract class WithJms {
    static final long PATIENCE_MILLIS = 30_000;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    String name;
    Queue queue;
    Topic topic;
    Connection connection;

    /** Acknowledges automatically. */
    Session session;

    @BeforeEach
    void open(TestInfo test) throws Exception {
        name = test.getTestMethod().orElseThrow().getName();
        connection = connect("");
        session = connection.createSession();
        queue = session.createQueue(name);
        topic = session.createTopic(name + ".topic");
    }

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable one : opened) {
            one.close();
        }
    }

    <T extends AutoCloseable> T closedLater(T one) {
        opened.push(one);
        return one;
    }

    static MqXAConnectionFactory factory(String options) throws IOException {
        return new MqXAConnectionFactory(SharedServer.running().grpcAddress() + "?" + options);
    }

    XAConnection connect(String options) throws Exception {
        XAConnection created = closedLater(factory(options).createXAConnection());
        created.start();
        return created;
    }

    MqClient client() throws IOException {
        return closedLater(MqClient.forAddresses(List.of(SharedServer.running().grpcAddress()))
                .build());
    }

    /** Sends each text as a message's body and as its property "text". */
    static void send(Session from, Destination to, String... texts) throws JMSException {
        for (String text : texts) {
            Message message = from.createTextMessage(text);
            message.setStringProperty("text", text);
            from.createProducer(to).send(message);
        }
    }

    /** Returns the message's text, followed by its delivery count if it is redelivered, as in {@code a#2}. */
    static String describe(Message message) {
        assertThat(message).isNotNull();
        return Unchecked.call(() -> message.getBody(String.class)
                + (message.getJMSRedelivered() ? "#" + message.getIntProperty("JMSXDeliveryCount") : ""));
    }

    static String next(MessageConsumer consumer) throws JMSException {
        return describe(consumer.receive(PATIENCE_MILLIS));
    }

    static void assertReceivesOnly(MessageConsumer consumer, String... expected) throws JMSException {
        for (String text : expected) {
            assertThat(next(consumer)).isEqualTo(text);
        }
        assertThat(consumer.receiveNoWait()).isNull();
    }

    void assertQueueHolds(String... expected) throws JMSException {
        try (MessageConsumer consumer = session.createConsumer(queue)) {
            assertReceivesOnly(consumer, expected);
        }
    }

    static <T> T resultOf(Future<T> future) throws Exception {
        return future.get(PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
    }

    static void eventually(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(5))
                .atMost(Duration.ofMillis(PATIENCE_MILLIS))
                .until(condition);
    }

    /** Starts the call in another thread, and returns once it blocks or ends. */
    static <T> Future<T> blocked(Callable<T> call) {
        FutureTask<T> task = new FutureTask<>(call);
        Thread thread = new Thread(task);
        thread.start();
        // BLOCKED does not count, because the thread may only be waiting for a class loader.
        eventually(() -> !Set.of(Thread.State.RUNNABLE, Thread.State.BLOCKED).contains(thread.getState()));
        return task;
    }
}
