package io.mq.jms.interop;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.jms.MqQueue;
import io.mq.jms.WithXaBroker;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.camel.AsyncProducer;
import org.apache.camel.CamelContext;
import org.apache.camel.Endpoint;
import org.apache.camel.Exchange;
import org.apache.camel.ExchangePattern;
import org.apache.camel.component.jms.JmsComponent;
import org.apache.camel.impl.DefaultCamelContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs Camel's request-reply against a broker in this process. */
@Tag("slow")
@Timeout(600)
class CamelTest extends WithXaBroker {

    /** On a shared reply queue, Camel names all outstanding requests in one selector. */
    @ParameterizedTest
    @CsvSource({
        "1000, replyToType=Shared&replyTo=shared",
        "20, replyToType=Exclusive&replyTo=exclusive",
        "20, replyToType=Temporary"
    })
    void eachOutstandingRequestGetsItsOwnReply(int count, String options) throws Exception {

        CamelContext camel = new DefaultCamelContext();
        try {
            camel.addComponent("jms", JmsComponent.jmsComponentAutoAcknowledge(factory));
            camel.start();
            Endpoint endpoint = camel.getEndpoint("jms:queue:requests?requestTimeout=500000&" + options);
            AsyncProducer producer = endpoint.createAsyncProducer();
            camel.addService(producer);
            List<CompletableFuture<Exchange>> exchanges = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                Exchange exchange = endpoint.createExchange(ExchangePattern.InOut);
                exchange.getMessage().setBody("request " + i);
                exchanges.add(producer.processAsync(exchange));
            }

            replyToAll(count);

            for (int i = 0; i < count; i++) {
                assertThat(exchanges.get(i).get().getMessage().getBody()).isEqualTo("re: request " + i);
            }
        } finally {
            camel.stop();
        }
    }

    private static void replyToAll(int count) throws JMSException {
        try (JMSContext context = factory.createContext(JMSContext.SESSION_TRANSACTED)) {
            JMSConsumer requests = context.createConsumer(new MqQueue("requests"));
            for (int i = 0; i < count; i++) {
                Message request = requests.receive();
                context.createProducer()
                        .setJMSCorrelationID(request.getJMSCorrelationID())
                        .send(request.getJMSReplyTo(), "re: " + request.getBody(String.class));
            }
            context.commit();
        }
    }
}
