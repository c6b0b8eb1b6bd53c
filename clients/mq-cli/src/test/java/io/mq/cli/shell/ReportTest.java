package io.mq.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReportTest {

    @ParameterizedTest
    @CsvSource({
        "oldestAge, 266876ms, 4m26s",
        "oldestAge, 250ms, 250ms",
        "payload, 266876ms, 266876ms",
        "joinedAt, 2026-01-31T12:00:00.123456789Z, 2026-01-31T12:00:00.123Z"
    })
    void roundsOnlyAgesAndTimes(String name, String text, String shown) {
        assertThat(Report.rounded(name, text)).isEqualTo(shown);
    }
}
