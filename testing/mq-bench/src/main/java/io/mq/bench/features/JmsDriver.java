package io.mq.bench.features;

import io.mq.jms.MqConnectionFactory;
import io.mq.testkit.process.Login;
import jakarta.jms.CompletionListener;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.Destination;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSProducer;
import jakarta.jms.Message;
import java.nio.ByteBuffer;
import java.util.List;

/** Uses Jakarta Messaging, with a new context for each operation. Consumers use {@code DUPS_OK_ACKNOWLEDGE}. */
record JmsDriver(ConnectionFactory factory) implements Driver {

    /** Failures show in the number of stored messages. Closing the context waits for all sends. */
    private static final CompletionListener IGNORING = new CompletionListener() {
        @Override
        public void onCompletion(Message message) {}

        @Override
        public void onException(Message message, Exception failure) {}
    };

    static JmsDriver connect(List<String> addresses, Login login) {
        MqConnectionFactory factory = new MqConnectionFactory(String.join(",", addresses));
        login.user().ifPresent(user -> {
            factory.setUser(user);
            factory.setPassword(login.password());
            factory.setCaFile(login.authorities().orElseThrow().toString());
        });
        return new JmsDriver(factory);
    }

    @Override
    public void publish(String topic, Messages messages) {
        try (JMSContext context = factory.createContext()) {
            send(context, context.createProducer().setAsync(IGNORING), topic, messages, 0);
        }
    }

    @Override
    public void publishEach(String topic, Messages messages) {
        transact(topic, messages, 0);
    }

    @Override
    public void transact(String topic, Messages messages, int perTransaction) {
        try (JMSContext context = factory.createContext(
                perTransaction > 0 ? JMSContext.SESSION_TRANSACTED : JMSContext.AUTO_ACKNOWLEDGE)) {
            send(context, context.createProducer(), topic, messages, perTransaction);
        }
    }

    private static void send(
            JMSContext context, JMSProducer producer, String topic, Messages messages, int perTransaction) {
        Destination destination = context.createTopic(topic);
        for (int number = 0; number < messages.count(); number++) {
            messages.key(number).ifPresent(key -> producer.setProperty("JMSXGroupID", key));
            messages.id(number).ifPresent(id -> producer.setProperty("_AMQ_DUPL_ID", id));
            messages.delay(number).ifPresent(delay -> producer.setDeliveryDelay(delay.toMillis()));
            producer.send(destination, messages.payload(number));
            if (perTransaction > 0 && ((number + 1) % perTransaction == 0 || number + 1 == messages.count())) {
                context.commit();
            }
        }
    }

    /** JMS always receives by priority. */
    @Override
    public void work(String queue, Work work, Tally tally) {
        try (JMSContext context = factory.createContext(JMSContext.DUPS_OK_ACKNOWLEDGE)) {
            JMSConsumer consumer = context.createConsumer(context.createQueue(queue));
            while (tally.missing() > 0) {
                byte[] payload = consumer.receiveBody(byte[].class, Tally.POLL.toMillis());
                if (payload != null) {
                    tally.add(ByteBuffer.wrap(payload));
                }
            }
        }
    }
}
