package io.mq.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalInt;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class JoinedTransactionTest extends WithRealBroker {

    @Test
    void openTransactionCommitsWithTheLeaseOfARedelivery() {
        CountDownLatch mayCommit = new CountDownLatch(1);
        publish("a");
        work(config().concurrency(2), message -> {
            try (Transaction transaction = client.transaction()) {
                transaction.ack(message);
                mayCommit.await();
                transaction.commit();
            }
        });
        eventually(() -> assertThat(deliveries).hasSize(1));

        // The seek replaces the first lease. The next message shows that the redelivery has arrived.
        admin.seek(TOPIC, GROUP, OptionalInt.empty(), StartFrom.earliest(), false)
                .join();
        publish("b");
        eventually(() -> assertThat(deliveries).hasSize(2));
        mayCommit.countDown();

        eventually(() -> assertThat(settled).containsExactlyInAnyOrder("a DONE", "b DONE"));
        assertThat(deliveries).containsExactly("a#1", "b#1");
    }
}
