package com.example.jakarta;

import io.mq.client.Message;
import io.mq.client.MqClient;
import io.mq.client.Producer;
import io.mq.client.Published;
import io.mq.client.WorkerConfig;
import jakarta.annotation.PreDestroy;
import jakarta.annotation.Resource;
import jakarta.enterprise.concurrent.ManagedExecutorService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.inject.Inject;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Owns the connection to mq from deployment to undeployment, and passes each order to {@link Shipping}. */
@ApplicationScoped
public class OrderQueue {
    private static final String TOPIC = "jakarta-orders";

    @Inject
    @ConfigProperty(name = "shop.broker", defaultValue = "localhost:50051")
    List<String> addresses;

    @Resource
    ManagedExecutorService executor;

    @Inject
    Shipping shipping;

    private MqClient client;
    private Producer producer;

    void start(@Observes Startup event) {
        client = MqClient.forAddresses(addresses).executor(executor).build();
        client.admin().createTopic(TOPIC, 4).join();
        producer = client.producer(TOPIC);

        // The worker acknowledges a message when the listener returns, and has it retried if the listener throws.
        WorkerConfig config =
                WorkerConfig.group("jakarta-shipping", TOPIC).concurrency(4).build();
        client.worker(config, message -> shipping.ship(message.payloadText()));
    }

    public CompletionStage<Published> submit(String order) {
        return producer.send(Message.of(order));
    }

    /** Closing the client also closes its worker and its producer. */
    @PreDestroy
    void stop() {
        client.close();
    }
}
