package io.mq.jms;

import static javax.transaction.xa.XAResource.TMFAIL;
import static javax.transaction.xa.XAResource.TMJOIN;
import static javax.transaction.xa.XAResource.TMNOFLAGS;
import static javax.transaction.xa.XAResource.TMRESUME;
import static javax.transaction.xa.XAResource.TMSUCCESS;
import static javax.transaction.xa.XAResource.TMSUSPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mq.jms.internal.context.Unchecked;
import io.mq.jms.internal.spi.NamedXid;
import io.mq.jms.internal.spi.ProviderConsumer;
import jakarta.jms.CompletionListener;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.TextMessage;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tries each XA call from another thread against each session call. No work may take effect outside the branch. */
@Tag("slow")
class XaThreadsTest extends WithXaBroker {
    private final Xid branch = NamedXid.random();
    private final Xid next = NamedXid.random();
    private final CompletableFuture<Void> paused = new CompletableFuture<>();
    private final CompletableFuture<Void> resumed = new CompletableFuture<>();
    private XAConnection connection;
    private XASession session;
    private XAResource resource;
    private MessageConsumer consumer;

    enum XaCall {
        END,
        FAIL,
        SUSPEND,
        ROLL_BACK_WITHOUT_END,
        ROLL_BACK,
        PREPARE,
        COMMIT,
        START_NEXT,
        SUSPEND_AND_RESUME,
        END_AND_JOIN,
        REFUSED_CALLS_AND_RECOVER;

        boolean keepsBranch() {
            return compareTo(SUSPEND_AND_RESUME) >= 0;
        }

        boolean freesSession() {
            return this == PREPARE || this == COMMIT || this == START_NEXT;
        }
    }

    enum SessionCall {
        RECEIVE,
        RECEIVE_WITH_TIMEOUT,
        RECEIVE_BODY,
        SEND,
        SEND_DELAYED,
        SEND_ASYNCHRONOUSLY,
        RECEIVE_NO_WAIT,
        /** The resource adapter's way to receive. */
        TAKE_AND_CONSUME;

        boolean canBePaused() {
            return compareTo(RECEIVE_NO_WAIT) < 0;
        }
    }

    @BeforeEach
    void open() throws JMSException {
        connection = factory.createXAConnection();
        session = connection.createXASession();
        resource = session.getXAResource();
        consumer = session.createConsumer(orders);
        connection.start();
    }

    @AfterEach
    void close() throws JMSException {
        resumed.complete(null);
        connection.close();
    }

    static List<Arguments> combinations() {
        List<Arguments> all = new ArrayList<>();
        for (XaCall xa : XaCall.values()) {
            for (SessionCall call : SessionCall.values()) {
                if (call.canBePaused()) {
                    all.add(Arguments.of(xa, "during", call));
                }
                if (!xa.freesSession()) {
                    all.add(Arguments.of(xa, "before", call));
                }
            }
        }
        return all;
    }

    @ParameterizedTest(name = "{0} {1} {2}")
    @MethodSource("combinations")
    void callStaysInItsBranchOrFails(XaCall xa, String when, SessionCall call) throws Exception {
        FutureTask<Boolean> work = new FutureTask<>(() -> {
            resource.start(branch, TMNOFLAGS);
            if (when.equals("before")) {
                pause();
            }
            return succeeds(call);
        });
        Thread worker = new Thread(work);
        worker.start();
        await().pollInterval(Duration.ofMillis(1))
                .forever()
                .until(() -> paused.isDone() || worker.getState() == Thread.State.TIMED_WAITING);

        make(xa);
        plain.createProducer().send(orders, "order");
        resumed.complete(null);

        assertThat(work.get()).isEqualTo(xa.keepsBranch());
        assertThat(rollBackAndDrain()).containsExactly("order");
    }

    @ParameterizedTest
    @EnumSource
    void listenersSendStaysInTheBranchOfItsMessageOrFails(XaCall xa) throws Exception {
        CompletableFuture<Boolean> sent = new CompletableFuture<>();
        resource.start(branch, TMNOFLAGS);
        consumer.setMessageListener(message -> {
            Unchecked.run(consumer::close);
            pause();
            sent.complete(Unchecked.call(() -> succeeds(SessionCall.SEND)));
        });
        plain.createProducer().send(orders, "order");
        paused.get();

        make(xa);
        resumed.complete(null);

        assertThat(sent.get()).isEqualTo(xa.keepsBranch());
        assertThat(rollBackAndDrain()).isEqualTo(xa == XaCall.COMMIT ? List.of() : List.of("order"));
    }

    @ParameterizedTest
    @EnumSource(names = {"END", "FAIL", "SUSPEND", "ROLL_BACK_WITHOUT_END", "ROLL_BACK"})
    void listenerPausesUntilTheNextBranch(XaCall xa) throws Exception {
        CompletableFuture<Message> delivered = new CompletableFuture<>();
        connection.setExceptionListener(failure -> paused.complete(null));
        startOnAnotherThread();
        consumer.setMessageListener(delivered::complete);

        make(xa);
        plain.createProducer().send(orders, "order");
        CompletableFuture.anyOf(paused, delivered).get();

        assertThat(delivered).isNotDone();
        resource.start(next, TMNOFLAGS);
        delivered.get();
        assertThat(rollBackAndDrain()).containsExactly("order");
    }

    @Test
    void sessionIsFreeOnceAnyResourceHasCommittedItsBranch() throws Exception {
        resource.start(branch, TMNOFLAGS);
        onAnotherThread(() -> {
            make(XaCall.END);
            return null;
        });
        assertThatThrownBy(session::recover).hasMessageContaining("another thread");

        connection.createXASession().getXAResource().commit(branch, true);

        session.createProducer(orders).send(session.createTextMessage("order"));
        assertThat(drain(orders)).containsExactly("order");
    }

    @Test
    void threadThatEndedTheBranchMayWorkOutsideIt() throws Exception {
        startOnAnotherThread();

        make(XaCall.ROLL_BACK);

        session.createProducer(orders).send(session.createTextMessage("order"));
        assertThat(drain(orders)).containsExactly("order");
    }

    private void make(XaCall call) throws XAException {
        switch (call) {
            case FAIL -> resource.end(branch, TMFAIL);
            case SUSPEND, SUSPEND_AND_RESUME -> resource.end(branch, TMSUSPEND);
            case ROLL_BACK_WITHOUT_END, REFUSED_CALLS_AND_RECOVER -> {}
            default -> resource.end(branch, TMSUCCESS);
        }
        switch (call) {
            case ROLL_BACK, ROLL_BACK_WITHOUT_END -> resource.rollback(branch);
            case PREPARE -> resource.prepare(branch);
            case COMMIT -> resource.commit(branch, true);
            case START_NEXT -> resource.start(next, TMNOFLAGS);
            case SUSPEND_AND_RESUME -> resource.start(branch, TMRESUME);
            case END_AND_JOIN -> resource.start(branch, TMJOIN);
            case REFUSED_CALLS_AND_RECOVER -> {
                assertThatThrownBy(() -> resource.start(next, TMNOFLAGS)).isInstanceOf(XAException.class);
                assertThatThrownBy(() -> resource.end(next, TMSUCCESS)).isInstanceOf(XAException.class);
                assertThatThrownBy(() -> resource.end(branch, TMJOIN)).isInstanceOf(XAException.class);
                assertThatThrownBy(() -> resource.prepare(branch)).isInstanceOf(XAException.class);
                assertThatThrownBy(() -> resource.commit(branch, true)).isInstanceOf(XAException.class);
                assertThatThrownBy(() -> resource.commit(branch, false)).isInstanceOf(XAException.class);
                assertThatThrownBy(() -> resource.forget(branch)).isInstanceOf(XAException.class);
                assertThat(resource.recover(XAResource.TMSTARTRSCAN)).isEmpty();
            }
            default -> {}
        }
    }

    private boolean succeeds(SessionCall call) throws JMSException {
        var producer = session.createProducer(orders);
        producer.setDeliveryDelay(call == SessionCall.SEND_DELAYED ? 1 : 0);
        try {
            switch (call) {
                case RECEIVE -> consumer.receive().acknowledge();
                case RECEIVE_WITH_TIMEOUT -> consumer.receive(180_000);
                case RECEIVE_NO_WAIT -> consumer.receiveNoWait();
                case RECEIVE_BODY -> ((ProviderConsumer) consumer).receiveBody(String.class, 0);
                case TAKE_AND_CONSUME -> ((ProviderConsumer) consumer).take(0).consume();
                case SEND, SEND_DELAYED -> producer.send(pausingMessage());
                case SEND_ASYNCHRONOUSLY -> producer.send(pausingMessage(), new IgnoredCompletion());
            }
            return true;
        } catch (JMSException e) {
            assertThat(e).hasMessageContaining("rolled back");
            return false;
        }
    }

    /** Returns a message that pauses the send call that reads it. */
    private Message pausingMessage() throws JMSException {
        Message message = session.createTextMessage("escaped");
        return (Message) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {TextMessage.class}, (proxy, method, arguments) -> {
                    pause();
                    return method.invoke(message, arguments);
                });
    }

    private void pause() {
        paused.complete(null);
        resumed.join();
    }

    private List<String> rollBackAndDrain() throws JMSException {
        consumer.close();
        for (Xid xid : List.of(branch, next)) {
            try {
                resource.rollback(xid);
            } catch (XAException e) {
                assertThat(e.errorCode).isEqualTo(XAException.XAER_NOTA);
            }
        }
        connection.close();
        return drain(orders);
    }

    private void startOnAnotherThread() throws Exception {
        onAnotherThread(() -> {
            resource.start(branch, TMNOFLAGS);
            return null;
        });
    }

    private static void onAnotherThread(Callable<Void> work) throws Exception {
        FutureTask<Void> task = new FutureTask<>(work);
        new Thread(task).start();
        task.get();
    }

    private static final class IgnoredCompletion implements CompletionListener {
        @Override
        public void onCompletion(Message message) {}

        @Override
        public void onException(Message message, Exception failure) {}
    }
}
