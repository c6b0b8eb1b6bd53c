package io.mq.jms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class StoppedConnectionTest extends WithXaBroker {

    @Test
    void receiveThatTimesOutAfterTheStopLeavesLaterMessagesToOthers() throws Exception {
        try (JMSContext stopped = factory.createContext()) {
            FutureTask<String> receive = startReceiving(stopped.createConsumer(orders), 1000);

            stopped.stop();

            assertThat(receive.get()).isNull();
            for (int i = 0; i < 20; i++) {
                plain.createProducer().send(orders, "m");
            }
            assertThat(drain(orders)).hasSize(20);
        }
    }

    @Test
    void receiveContinuesAfterTheNextStart() throws Exception {
        try (JMSContext context = factory.createContext()) {
            FutureTask<String> receive = startReceiving(context.createConsumer(orders), 0);
            for (int i = 0; i < 100; i++) {
                context.stop();
                context.start();
            }
            context.stop();
            plain.createProducer().send(orders, "while stopped");
            assertThat(drain(orders)).containsExactly("while stopped");

            context.start();
            plain.createProducer().send(orders, "after the start");

            assertThat(receive.get()).isEqualTo("after the start");
        }
    }

    /** Returns once the call waits for the broker. */
    private static FutureTask<String> startReceiving(JMSConsumer consumer, long timeoutMillis) {
        FutureTask<String> receive = new FutureTask<>(() -> consumer.receiveBody(String.class, timeoutMillis));
        Thread thread = new Thread(receive);
        thread.start();
        await().atMost(Duration.ofMinutes(1))
                .until(() -> receive.isDone()
                        || Arrays.stream(thread.getStackTrace())
                                .anyMatch(frame -> frame.getClassName().endsWith("PrefetchBuffer")));
        return receive;
    }
}
