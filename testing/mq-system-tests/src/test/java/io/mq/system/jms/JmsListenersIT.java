package io.mq.system.jms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.mq.jms.internal.context.Unchecked;
import jakarta.jms.CompletionListener;
import jakarta.jms.Connection;
import jakarta.jms.IllegalStateException;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

/** Listeners of all kinds, and starting, stopping and closing. */
class JmsListenersIT extends WithJms {
    private final List<String> seen = new CopyOnWriteArrayList<>();

    @Test
    void aFailedListenerGetsItsMessageAgainAtOnce() throws Exception {
        send(session, queue, "throw", "recover", "last");
        session.createConsumer(queue).setMessageListener(message -> {
            seen.add(describe(message));
            if (describe(message).equals("throw")) {
                throw new IllegalArgumentException("expected by the test");
            }
            if (describe(message).equals("recover")) {
                Unchecked.run(session::recover);
            }
        });

        eventually(() -> seen.size() == 5);
        assertThat(seen).containsExactly("throw", "throw#2", "recover", "recover#2", "last");
    }

    @Test
    void aStoppedConnectionDeliversAndHoldsNothing() throws Exception {
        send(session, queue, "a", "b");
        Connection other = connect("");
        MessageConsumer consumer = other.createSession().createConsumer(queue);
        next(consumer);
        other.stop();

        assertThat(consumer.receive(20)).isNull();
        assertQueueHolds("b");
        send(session, queue, "c");
        Future<String> waiting = blocked(() -> next(consumer));
        assertThat(waiting).isNotDone();
        other.start();
        assertThat(resultOf(waiting)).isEqualTo("c");
    }

    @Test
    void aBlockedReceiveAndAListenerSurviveARestartOfDelivery() throws Exception {
        Connection other = connect("");
        MessageConsumer consumer = other.createSession().createConsumer(topic);
        other.createSession().createConsumer(topic).setMessageListener(message -> seen.add(describe(message)));
        Future<String> waiting = blocked(() -> next(consumer));
        other.stop();
        send(session, topic, "a");
        assertThat(waiting).isNotDone();
        assertThat(seen).isEmpty();

        other.start();
        assertThat(resultOf(waiting)).isEqualTo("a");
        eventually(() -> seen.contains("a"));
    }

    @Test
    void stoppingAndStartingUnderLoadKeepsEachMessageOnceAndInOrder() throws Exception {
        Connection other = connect("prefetch=5");
        other.createSession().createConsumer(topic).setMessageListener(message -> seen.add(describe(message)));
        MessageConsumer consumer = other.createSession().createConsumer(topic);
        String[] texts = new String[100];
        Arrays.setAll(texts, Integer::toString);
        Future<Throwable> received = blocked(() -> catchThrowable(() -> assertReceivesOnly(consumer, texts)));
        for (int i = 0; i < texts.length; i++) {
            send(session, topic, texts[i]);
            if (i % 5 == 0) {
                other.stop();
            }
            if (i % 3 == 0) {
                other.start();
            }
        }

        assertThat(resultOf(received)).isNull();
        eventually(() -> seen.size() >= texts.length);
        assertThat(seen).containsExactly(texts);
    }

    @Test
    void closeEndsABlockedReceiveWithNull() throws Exception {
        MessageConsumer consumer = session.createConsumer(queue);
        Future<Message> waiting = blocked(consumer::receive);
        connection.close();

        assertThat(resultOf(waiting)).isNull();
        assertThatThrownBy(consumer::receiveNoWait).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void closeWaitsForAListenerWhichCanStillUseItsConnection() throws Exception {
        send(session, queue, "a");
        Connection other = connect("");
        CompletableFuture<Void> proceed = new CompletableFuture<>();
        other.createSession().createConsumer(queue).setMessageListener(message -> {
            seen.add(describe(message));
            proceed.join();
            Unchecked.run(() -> send(other.createSession(), queue, "b"));
        });
        eventually(() -> !seen.isEmpty());
        Future<?> closing = blocked(() -> catchThrowable(other::close));
        boolean hasWaited = !closing.isDone();
        proceed.complete(null);

        assertThat(resultOf(closing)).isNull();
        assertThat(hasWaited).isTrue();
        assertQueueHolds("b");
    }

    @Test
    void aListenerMayCloseOnlyItsConsumer() throws Exception {
        send(session, queue, "a", "b");
        Session own = connection.createSession();
        MessageConsumer consumer = own.createConsumer(queue);
        CompletableFuture<List<Throwable>> refusals = new CompletableFuture<>();
        consumer.setMessageListener(message -> {
            Unchecked.run(consumer::close);
            refusals.complete(Arrays.asList(
                    catchThrowable(own::close), catchThrowable(connection::stop), catchThrowable(connection::close)));
        });

        assertThat(resultOf(refusals)).hasOnlyElementsOfType(IllegalStateException.class);
        own.close();
        assertQueueHolds("b");
    }

    @Test
    void asynchronousSendsCompleteInOrderBeforeCloseReturns() throws Exception {
        MessageProducer producer = session.createProducer(null);
        List<Throwable> refusals = new CopyOnWriteArrayList<>();
        CompletionListener listener = new CompletionListener() {
            @Override
            public void onCompletion(Message message) {
                refusals.addAll(Arrays.asList(
                        catchThrowable(producer::close),
                        catchThrowable(session::close),
                        catchThrowable(connection::close)));
                seen.add(describe(message));
            }

            @Override
            public void onException(Message message, Exception failure) {
                seen.add(failure.toString());
            }
        };
        producer.send(queue, session.createTextMessage("a"), listener);
        producer.send(topic, session.createTextMessage("b"), listener);
        producer.send(queue, session.createTextMessage("synchronous"));
        producer.send(queue, session.createTextMessage("c"), listener);
        producer.close();

        assertThat(seen).containsExactly("a", "b", "c");
        assertThat(refusals).hasOnlyElementsOfType(IllegalStateException.class);
        assertQueueHolds("a", "synchronous", "c");
    }

    @Test
    void theExceptionListenerLearnsOfADeletedQueueAndMayClose() throws Exception {
        CompletableFuture<JMSException> reported = new CompletableFuture<>();
        connection.setExceptionListener(failure -> {
            Unchecked.run(connection::close);
            reported.complete(failure);
        });
        session.createConsumer(queue).setMessageListener(message -> {});
        client().admin().deleteTopic(name).join();

        assertThat(resultOf(reported)).isInstanceOf(InvalidDestinationException.class);
    }
}
