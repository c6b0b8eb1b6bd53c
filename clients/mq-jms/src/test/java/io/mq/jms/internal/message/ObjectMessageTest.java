package io.mq.jms.internal.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.JMSException;
import jakarta.jms.MessageFormatException;
import java.io.Serializable;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ObjectMessageTest {

    private record Order(int number) implements Serializable {}

    private static MqObjectMessage holding(Serializable object) throws JMSException {
        MqObjectMessage message = new MqObjectMessage();
        message.setObject(object);
        return message;
    }

    @Test
    void valuesAndCollectionsAreAllowedByDefault() throws Exception {
        HashMap<String, Object> values = new HashMap<>(Map.of("a", List.of(1, Instant.EPOCH)));

        assertThat(Codec.roundTrip(holding(values)).getBody(Object.class)).isEqualTo(values);
    }

    @Test
    void otherClassesNeedAnEntryEvenInsideAnArray() throws Exception {
        Order[] orders = {new Order(1)};
        MqObjectMessage sent = holding(orders);

        assertThat(sent.getObject()).isEqualTo(orders);
        for (String list : Arrays.asList(null, "io.m", "org.example")) {
            assertThatThrownBy(() -> Codec.roundTrip(sent, list).getBody(Object.class))
                    .isInstanceOf(MessageFormatException.class)
                    .hasMessageContaining("allowedClasses");
        }
        for (String list :
                List.of("*", "org.example, io.mq", "io.mq.*", getClass().getName())) {
            assertThat(Codec.roundTrip(sent, list).getBody(Object.class)).isEqualTo(orders);
        }
        assertThatThrownBy(() -> AllowList.parse("a;!b")).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void declaredArraySizeIsCheckedBeforeAllocation() throws Exception {
        byte[] payload = holding(new long[0]).payload();
        ByteBuffer.wrap(payload).putInt(payload.length - Integer.BYTES, 2_000_000_000);

        assertThatThrownBy(() -> new MqObjectMessage(payload, AllowList.ALL).getObject())
                .isInstanceOf(MessageFormatException.class)
                .hasMessageContaining("larger arrays");
    }

    @Test
    void deepNestingIsRefused() throws Exception {
        Object[] nested = {};
        for (int i = 0; i < 101; i++) {
            nested = new Object[] {nested};
        }
        MqMessage received = Codec.roundTrip(holding(nested));

        assertThatThrownBy(() -> received.getBody(Object.class))
                .isInstanceOf(MessageFormatException.class)
                .hasMessageContaining("nested");
    }

    private record Handler() implements InvocationHandler, Serializable {
        @Override
        public Object invoke(Object proxy, Method method, Object[] arguments) {
            return null;
        }
    }

    @Test
    void proxyNeedsAnEntryAndBelongsToTheContextClassLoader() throws Exception {
        Thread thread = Thread.currentThread();
        ClassLoader original = thread.getContextClassLoader();
        ClassLoader application = new ClassLoader(original) {};
        MqObjectMessage sent = holding(
                (Serializable) Proxy.newProxyInstance(application, new Class<?>[] {Runnable.class}, new Handler()));
        thread.setContextClassLoader(application);
        try {
            assertThat(Codec.roundTrip(sent, "*")
                            .getBody(Object.class)
                            .getClass()
                            .getClassLoader())
                    .isSameAs(application);
            assertThatThrownBy(() -> Codec.roundTrip(sent, "io.mq").getBody(Object.class))
                    .hasMessageContaining("allowedClasses");
        } finally {
            thread.setContextClassLoader(original);
        }
    }

    @Test
    void contextClassLoaderIsAskedFirst() throws Exception {
        List<String> asked = new ArrayList<>();
        MqObjectMessage message = holding(new Order(1));
        Thread thread = Thread.currentThread();
        ClassLoader original = thread.getContextClassLoader();
        thread.setContextClassLoader(new ClassLoader(null) {
            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
                asked.add(name);
                throw new ClassNotFoundException(name);
            }
        });
        try {
            assertThat(message.getObject()).isEqualTo(new Order(1));
        } finally {
            thread.setContextClassLoader(original);
        }
        assertThat(asked).contains(Order.class.getName());
    }
}
