package io.mq.core.broker.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class GuardedTaskTest {

    private final List<Exception> reported = new ArrayList<>();
    private RuntimeException failure = new IllegalStateException();
    private final GuardedTask task = new GuardedTask(
            () -> {
                throw failure;
            },
            Duration.ofSeconds(1),
            reported::add);

    @Test
    void repeatedFailureIsReportedOnceAMinute() {
        for (int second = 0; second < 180; second++) {
            task.run();
        }

        assertThat(reported).hasSize(3);
    }

    @Test
    void differentFailureIsReportedImmediately() {
        task.run();
        failure = new IllegalArgumentException();
        task.run();

        assertThat(reported).hasSize(2).endsWith(failure);
    }
}
