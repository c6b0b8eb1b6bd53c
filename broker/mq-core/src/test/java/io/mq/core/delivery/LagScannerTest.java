package io.mq.core.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.message.topic.Topic;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LagScannerTest {

    private final DeliveryFixture fixture = new DeliveryFixture(Runnable::run);
    private int steps;
    private final LagScanner scanner = new LagScanner(fixture.view(), fixture.context(), step -> {
        steps++;
        step.run();
    });

    private int stepsInSeconds(int seconds) {
        steps = 0;
        for (int second = 0; second < seconds; second++) {
            fixture.passTime(Duration.ofSeconds(1));
            scanner.advance().join();
        }
        return steps;
    }

    @Test
    void scansOnlyAfterAChangeOrARequestOrToFindExpiredMessages() {
        Topic topic = fixture.create("t", 1);
        fixture.commit("g", topic, 0, 0);
        fixture.commit("other", topic, 0, 0);
        scanner.watch("g", topic.partition(0), 0);
        assertThat(stepsInSeconds(10)).isOne();
        assertThat(scanner.hasFound("g", topic.partition(0), 0)).isFalse();

        fixture.publish(topic, 0, "m");
        assertThat(stepsInSeconds(10)).isOne();
        assertThat(scanner.hasFound("g", topic.partition(0), 0)).isTrue();

        scanner.watch("other", topic.partition(0), 0);
        assertThat(stepsInSeconds(10)).isOne();
        assertThat(scanner.hasFound("other", topic.partition(0), 0)).isTrue();

        assertThat(stepsInSeconds(60)).isEqualTo(2);
    }
}
