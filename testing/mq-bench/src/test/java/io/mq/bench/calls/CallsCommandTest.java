package io.mq.bench.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.mq.bench.calls.CallLoad.Step;
import io.mq.bench.compare.Samples;
import java.io.IOException;
import java.time.Instant;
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
        assertThat(Step.of(5, report, 154, 0, 0)).isEqualTo(new Step(5, 90, 10, 0, 0));
        assertThat(Step.of(5, report, 40, 0, 0)).isEqualTo(new Step(5, 40, 60, 0, 0));
        assertThatIOException().isThrownBy(() -> Step.of(5, report, 0, 0, 0)).withMessageContaining("all 100 requests");
    }

    @Test
    void eachNewServerIsComparedWithTheWarmStepOfItsRound() {
        Samples<CallsCommand.Side, Step> samples = new Samples<>();
        steps(10, List.of(40, 80, 600)).forEach(step -> samples.add(CallsCommand.Side.NEW_SERVER, step));
        steps(5, List.of(80, 40, 600)).forEach(step -> samples.add(CallsCommand.Side.WARM_SERVER, step));

        assertThat(CallsCommand.results(samples))
                .containsEntry("first_10s_to_warm", Map.of("median", 0.5, "min", 0.25, "max", 1.0))
                .containsEntry("warm_heap_bytes_per_call", Map.of("median", 700.0, "min", 700.0, "max", 700.0))
                .doesNotContainKeys("publish_to_ping", "ping_heap_bytes_per_call");
    }

    @Test
    void firstSecondsAreCountedFromReadyAndWithoutFailures() {
        List<String> log = List.of("10600000\t200\t100", "10500000\t200\t1500000", "11900000\t200\t100001");
        Instant ready = Instant.ofEpochSecond(10);

        assertThat(FirstSeconds.of(Instant.EPOCH, ready, log, 0)).isEqualTo(new FirstSeconds(10, 0.5, 1));
        assertThat(FirstSeconds.of(Instant.EPOCH, ready, log, 1).perSecond()).isEqualTo(0.5);
    }

    private static List<Step> steps(int seconds, List<Integer> successes) {
        return successes.stream()
                .map(count -> new Step(seconds, count, 0, 1, count * 700L))
                .toList();
    }
}
