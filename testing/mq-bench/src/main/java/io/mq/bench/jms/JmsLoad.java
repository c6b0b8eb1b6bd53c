package io.mq.bench.jms;

import io.mq.jms.internal.spi.NamedXid;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.HdrHistogram.Histogram;

/**
 * One measurement with persistent messages on a new queue. The queue is emptied afterwards, because a growing backlog
 * would make Artemis page to disk.
 */
final class JmsLoad implements AutoCloseable {

    private static final byte[] PAYLOAD = new byte[1024];
    private static final int BULK_MESSAGES = 500;
    private static final int BACKLOG_MESSAGES = 50_000;
    private static final long RECEIVE_MILLIS = 60_000;

    private final Provider provider;
    private final Duration duration;
    private final Connection connection;
    private final Queue queue;

    JmsLoad(Provider provider, boolean blocksOnAcknowledge, Duration duration) throws JMSException {
        this.provider = provider;
        this.duration = duration;
        this.connection = (blocksOnAcknowledge ? provider.blocking() : provider.nonBlocking()).createConnection();
        this.queue = connection.createSession().createQueue("bench-" + UUID.randomUUID());
        connection.start();
    }

    /** Returns the messages per second of synchronous sends, with a thread for each session. */
    double send(int sessions) throws Exception {
        List<Callable<Long>> senders = new ArrayList<>();
        for (int i = 0; i < sessions; i++) {
            Step send = sender(connection.createSession(), 1);
            senders.add(() -> repeat(send));
        }
        ExecutorService threads = Executors.newFixedThreadPool(sessions);
        try {
            long sent = 0;
            for (Future<Long> count : threads.invokeAll(senders)) {
                sent += count.get();
            }
            return finish(sent);
        } finally {
            threads.shutdown();
        }
    }

    /** Returns the messages per second of sends in local transactions of the given size. */
    double transacted(int messages) throws Exception {
        return finish(messages * repeat(transaction(messages)));
    }

    /** Returns the two-phase commits per second, each with one message. */
    double xa() throws Exception {
        try (XAConnection xaConnection = provider.xaFactory().createXAConnection()) {
            XASession session = xaConnection.createXASession();
            XAResource resource = session.getXAResource();
            Step send = sender(session, 1);
            return finish(repeat(() -> {
                Xid xid = NamedXid.random();
                resource.start(xid, XAResource.TMNOFLAGS);
                send.run();
                resource.end(xid, XAResource.TMSUCCESS);
                resource.prepare(xid);
                resource.commit(xid, false);
            }));
        }
    }

    /**
     * Returns the messages per second at which one session receives a backlog.
     *
     * @param batchMessages the messages for each commit or call to {@code acknowledge}; must divide the backlog
     */
    double receive(int acknowledgeMode, int batchMessages) throws Exception {
        Step fill = transaction(BULK_MESSAGES);
        for (int sent = 0; sent < BACKLOG_MESSAGES; sent += BULK_MESSAGES) {
            fill.run();
        }
        long received = 0;
        long start = System.nanoTime();
        // Closing is measured too, because it waits for the acks that are still in flight.
        try (Session session = connection.createSession(acknowledgeMode)) {
            MessageConsumer consumer = session.createConsumer(queue);
            for (; received < BACKLOG_MESSAGES && isRunning(start); received += batchMessages) {
                receiveBatch(session, consumer, batchMessages);
            }
        }
        double rate = received * 1e9 / (System.nanoTime() - start);
        drain(BACKLOG_MESSAGES - received);
        return rate;
    }

    private static void receiveBatch(Session session, MessageConsumer consumer, int messages) throws JMSException {
        for (int i = 1; i < messages; i++) {
            receiveOne(consumer);
        }
        Message last = receiveOne(consumer);
        if (session.getTransacted()) {
            session.commit();
        } else if (session.getAcknowledgeMode() == Session.CLIENT_ACKNOWLEDGE) {
            last.acknowledge();
        }
    }

    /** Returns the 99th percentile of a round trip in milliseconds. The replies use a temporary queue. */
    double requestReplyP99() throws Exception {
        startResponder();
        Session session = connection.createSession();
        Queue replies = session.createTemporaryQueue();
        MessageProducer producer = session.createProducer(queue);
        MessageConsumer consumer = session.createConsumer(replies);
        Histogram nanos = new Histogram(3);
        repeat(() -> {
            long start = System.nanoTime();
            Message request = message(session);
            request.setJMSReplyTo(replies);
            producer.send(request);
            receiveOne(consumer);
            nanos.recordValue(System.nanoTime() - start);
        });
        return nanos.getValueAtPercentile(99) / 1e6;
    }

    private void startResponder() throws JMSException {
        Session session = connection.createSession();
        MessageProducer producer = session.createProducer(null);
        session.createConsumer(queue).setMessageListener(request -> {
            try {
                producer.send(request.getJMSReplyTo(), message(session));
            } catch (JMSException e) {
                throw new JMSRuntimeException(e.getMessage(), e.getErrorCode(), e);
            }
        });
    }

    private Step transaction(int messages) throws JMSException {
        Session session = connection.createSession(Session.SESSION_TRANSACTED);
        Step send = sender(session, messages);
        return () -> {
            send.run();
            session.commit();
        };
    }

    private Step sender(Session session, int messages) throws JMSException {
        MessageProducer producer = session.createProducer(queue);
        return () -> {
            for (int i = 0; i < messages; i++) {
                producer.send(message(session));
            }
        };
    }

    private static Message message(Session session) throws JMSException {
        BytesMessage message = session.createBytesMessage();
        message.writeBytes(PAYLOAD);
        return message;
    }

    private long repeat(Step step) throws Exception {
        long count = 0;
        for (long start = System.nanoTime(); isRunning(start); count++) {
            step.run();
        }
        return count;
    }

    private boolean isRunning(long startNanos) {
        return System.nanoTime() - startNanos < duration.toNanos();
    }

    /** Checks that the broker has all sent messages, and returns the rate at which they were sent. */
    private double finish(long sent) throws JMSException {
        drain(sent);
        return sent * 1e9 / duration.toNanos();
    }

    private void drain(long messages) throws JMSException {
        try (Session session = connection.createSession(Session.SESSION_TRANSACTED)) {
            MessageConsumer consumer = session.createConsumer(queue);
            for (long left = messages - 1; left >= 0; left--) {
                receiveOne(consumer);
                if (left % BULK_MESSAGES == 0) {
                    session.commit();
                }
            }
        }
    }

    private static Message receiveOne(MessageConsumer consumer) throws JMSException {
        Message message = consumer.receive(RECEIVE_MILLIS);
        if (message == null) {
            throw new JMSException("a message did not arrive within %d ms".formatted(RECEIVE_MILLIS));
        }
        return message;
    }

    @Override
    public void close() throws JMSException {
        connection.close();
    }

    private interface Step {
        void run() throws Exception;
    }
}
