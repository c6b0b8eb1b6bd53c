package com.example.jakarta;

import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.Mockito.doThrow;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.timeout;
import static org.mockito.Mockito.verify;

import io.mq.embedded.EmbeddedBrokerExtension;
import jakarta.enterprise.concurrent.ManagedExecutorService;
import jakarta.enterprise.event.Startup;
import java.util.List;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class OrderQueueTest {
    @RegisterExtension
    final EmbeddedBrokerExtension mq = new EmbeddedBrokerExtension();

    private final Shipping shipping = mock();
    private final OrderQueue orders = new OrderQueue();

    /** Injects and starts the bean, as the container would. */
    @BeforeEach
    @SuppressWarnings("UnnecessaryAssignment") // No container sets the @Inject fields here.
    void deploy() {
        orders.addresses = List.of(mq.broker().grpcAddress());
        orders.executor = mock(ManagedExecutorService.class, delegatesTo(ForkJoinPool.commonPool()));
        orders.shipping = shipping;
        orders.start(new Startup());
    }

    @AfterEach
    void undeploy() {
        orders.stop();
    }

    @Test
    void failedShipmentIsRetried() {
        doThrow(new IllegalStateException("the warehouse is closed"))
                .doNothing()
                .when(shipping)
                .ship("order 1");

        orders.submit("order 1").toCompletableFuture().join();

        verify(shipping, timeout(60_000).times(2)).ship("order 1");
    }
}
