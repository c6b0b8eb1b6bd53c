package io.mq.jms.internal.context;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.jms.MqQueue;
import io.mq.jms.internal.message.MqMessage;
import jakarta.jms.Connection;
import jakarta.jms.IllegalStateRuntimeException;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.XAConnection;
import jakarta.jms.XAJMSContext;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Checks the calls that a context makes to the classic API. */
class MqContextTest {

    private final List<String> calls = new ArrayList<>();
    private final Map<String, JMSException> failures = new HashMap<>();
    private final JMSContext context = new MqContext(recording(Connection.class), JMSContext.AUTO_ACKNOWLEDGE);
    private final Queue queue = new MqQueue("orders");

    private <T> T recording(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    String call = type.getSimpleName() + "." + method.getName();
                    if (failures.containsKey(call)) {
                        throw failures.remove(call);
                    }
                    calls.add(arguments == null ? call : call + Arrays.toString(arguments));
                    return method.getReturnType().isInterface() ? recording(method.getReturnType()) : null;
                }));
    }

    @Test
    void clientIdIsSetBeforeTheSessionIsCreated() throws Exception {
        context.setClientID("a");
        context.createConsumer(queue);

        assertThat(calls)
                .containsExactly(
                        "Connection.setClientID[a]",
                        "Connection.createSession[1]",
                        "Session.createConsumer[queue://orders]",
                        "Connection.start");
    }

    @Test
    void autoStartCanBeTurnedOff() throws Exception {
        context.setAutoStart(false);
        context.createConsumer(queue);

        assertThat(calls).doesNotContain("Connection.start");
    }

    @Test
    void lastContextClosesTheConnection() throws Exception {
        JMSContext second = context.createContext(JMSContext.CLIENT_ACKNOWLEDGE);
        assertThatThrownBy(() -> context.createContext(9)).isInstanceOf(JMSRuntimeException.class);
        context.createProducer();

        context.close();
        context.close();
        assertThat(calls).endsWith("Session.close").doesNotContain("Connection.close");
        assertThatThrownBy(() -> context.createProducer()).isInstanceOf(IllegalStateRuntimeException.class);

        second.close();
        assertThat(calls).endsWith("Connection.close");
    }

    @Test
    void refusedCloseLeavesTheContextOpen() throws Exception {
        failures.put("Connection.close", new jakarta.jms.IllegalStateException("own listener"));

        assertThatThrownBy(() -> context.close())
                .isInstanceOf(IllegalStateRuntimeException.class)
                .hasMessageContaining("own listener");
        context.start();
        context.close();

        assertThat(calls).containsExactly("Connection.start", "Connection.close");
    }

    @Test
    void invalidModeDoesNotLeakTheConnection() throws Exception {
        assertThatThrownBy(() -> new MqContext(recording(Connection.class), -1))
                .isInstanceOf(JMSRuntimeException.class);

        assertThat(calls).containsExactly("Connection.close");
    }

    @Test
    void producersDoNotShareOptions() throws Exception {
        Message first = new MqMessage();
        Message second = new MqMessage();
        second.setJMSType("own");

        context.createProducer().setDeliveryDelay(5).setProperty("a", 1).send(queue, first);
        context.createProducer().send(queue, second);

        assertThat(first.getObjectProperty("a")).isEqualTo(1);
        assertThat(second.propertyExists("a")).isFalse();
        assertThat(second.getJMSType()).isEqualTo("own");
        assertThat(calls)
                .containsOnlyOnce("Session.createProducer[null]")
                .containsSubsequence("MessageProducer.setDeliveryDelay[5]", "MessageProducer.setDeliveryDelay[0]");
    }

    @Test
    void xaContextUsesOneXaSession() throws Exception {
        XAJMSContext xa = new MqXaContext(recording(XAConnection.class));

        xa.getXAResource();
        xa.getContext().createMessage();

        assertThat(calls)
                .containsExactly("XAConnection.createXASession", "XASession.getXAResource", "XASession.createMessage");
    }
}
