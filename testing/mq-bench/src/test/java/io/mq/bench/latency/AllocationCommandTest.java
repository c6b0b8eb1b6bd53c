package io.mq.bench.latency;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.bench.compare.Samples;
import io.mq.bench.compare.Summary;
import io.mq.bench.latency.AllocationCommand.Side;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AllocationCommandTest {

    @Test
    void trafficIsReportedPerMessageAndIdleTimePerSecond() {
        Samples<Side, Double> samples = new Samples<>();
        samples.add(Side.PUBLISH, 9000.0);
        samples.add(Side.ECHO, 3000.0);
        samples.add(Side.IDLE, 50.0);

        assertThat(AllocationCommand.results(samples, 10))
                .containsEntry("publish_bytes_per_message", only(900))
                .containsEntry("publish_to_echo", only(3))
                .containsEntry("idle_bytes_per_s", only(50));
    }

    private static Map<String, Object> only(double value) {
        return Summary.of(List.of(value)).toResults();
    }
}
