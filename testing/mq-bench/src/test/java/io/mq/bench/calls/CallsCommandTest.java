package io.mq.bench.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.mq.bench.calls.CallLoad.Step;
import io.mq.bench.compare.Samples;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CallsCommandTest {

    @Test
    void onlyRequestsThatWereAnsweredAndStoredCount() throws IOException {
        H2load.Report report = H2load.Report.parse("""
                requests: 100 total, 164 started, 100 done, 90 succeeded, 10 failed, 0 errored, 0 timeout
                traffic: 9KB (9216) total, 1KB (1024) headers (space savings 90.00%), 2KB (2048) data
                """);

        assertThat(report.bodyBytes()).isEqualTo(2048);
        assertThat(Step.of(5, report, 154, 0)).isEqualTo(new Step(5, 90, 10, 0));
        assertThat(Step.of(5, report, 40, 0)).isEqualTo(new Step(5, 40, 60, 0));
        assertThatIOException().isThrownBy(() -> Step.of(5, report, 0, 0)).withMessageContaining("all 100 requests");
    }

    @Test
    void eachNewServerIsComparedWithTheWarmStepOfItsRound() {
        Samples<CallsCommand.Side, Step> samples = new Samples<>();
        steps(10, List.of(40, 80, 600)).forEach(step -> samples.add(CallsCommand.Side.NEW_SERVER, step));
        steps(5, List.of(80, 40, 600)).forEach(step -> samples.add(CallsCommand.Side.WARM_SERVER, step));

        assertThat(CallsCommand.results(samples))
                .containsEntry("first_10s_to_warm", Map.of("median", 0.5, "min", 0.25, "max", 1.0))
                .doesNotContainKey("publish_to_ping");
    }

    private static List<Step> steps(int seconds, List<Integer> successes) {
        return successes.stream().map(count -> new Step(seconds, count, 0, 1)).toList();
    }
}
