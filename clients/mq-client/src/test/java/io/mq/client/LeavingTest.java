package io.mq.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** A member has left its group when its {@code close} returns. Several rounds, because a late departure is a race. */
class LeavingTest extends WithRealBroker {

    private static final int ROUNDS = 20;

    @Test
    void closedConsumerIsNoMember() {
        for (int round = 0; round < ROUNDS; round++) {
            try (Consumer consumer =
                    client.consumer(ConsumerConfig.group("readers", TOPIC).build())) {
                publish("a");
                assertThat(consumer.poll(HOUR)).isNotEmpty();
            }

            assertThat(membersOf("readers")).isEmpty();
        }
    }

    @Test
    void closedWorkerIsNoMember() {
        for (int round = 0; round < ROUNDS; round++) {
            work(config(), message -> {}).close();

            assertThat(membersOf(GROUP)).isEmpty();
        }
    }

    private List<?> membersOf(String group) {
        return admin.describeGroup(group).join().members();
    }
}
