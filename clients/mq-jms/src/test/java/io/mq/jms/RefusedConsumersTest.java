package io.mq.jms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.InvalidDestinationRuntimeException;
import jakarta.jms.InvalidSelectorRuntimeException;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Topic;
import java.util.function.BiFunction;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RefusedConsumersTest extends WithXaBroker {
    private static final Topic NEWS = new MqTopic("news");
    private static final Topic MISSING = new MqTopic("missing");
    private static final String BAD_SELECTOR = "a = = 1";

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void refusedMoveKeepsTheDurableSubscriptionAndItsBacklog(boolean isShared) {
        broker.createCompacted("prices");
        try (JMSContext context = factory.createContext()) {
            context.setClientID("shop-" + isShared);
            BiFunction<Topic, String, JMSConsumer> subscribe = (topic, selector) -> isShared
                    ? context.createSharedDurableConsumer(topic, "s", selector)
                    : context.createDurableConsumer(topic, "s", selector, false);
            subscribe.apply(NEWS, "").close();
            plain.createProducer().send(NEWS, "backlog");

            assertRefused(
                    InvalidDestinationRuntimeException.class,
                    () -> subscribe.apply(new MqTopic("prices"), "").close());
            assertRefused(
                    InvalidSelectorRuntimeException.class,
                    () -> subscribe.apply(NEWS, BAD_SELECTOR).close());
            assertRefused(
                    InvalidSelectorRuntimeException.class,
                    () -> subscribe.apply(MISSING, BAD_SELECTOR).close());

            assertThat(subscribe.apply(NEWS, "").receiveBody(String.class)).isEqualTo("backlog");
        }
    }

    @Test
    void refusedReaderCreatesNoDestination() {
        assertRefused(InvalidSelectorRuntimeException.class, () -> plain.createConsumer(orders, BAD_SELECTOR));
        assertRefused(InvalidSelectorRuntimeException.class, () -> plain.createBrowser(orders, BAD_SELECTOR));
        assertRefused(InvalidSelectorRuntimeException.class, () -> plain.createConsumer(MISSING, BAD_SELECTOR));
        assertRefused(InvalidDestinationRuntimeException.class, () -> plain.createSharedConsumer(MISSING, ""));
    }

    private static void assertRefused(Class<?> error, ThrowingCallable call) {
        var before = broker.names();
        assertThatThrownBy(call).isInstanceOf(error);
        assertThat(broker.names()).isEqualTo(before);
    }
}
