package io.mq.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VerdictTest {

    @ParameterizedTest
    @CsvSource({
        ".8 .8 .8 .8 .8 .8 .8 .8 9, true, WORSE",
        ".8 .8 .8 .8 .8 .8 .8 .8 9, false, BETTER",
        ".8 .8 .8 .8 .8 .8 .8 1 1, true, UNCLEAR",
        "2 2 2 2 2 2, false, WORSE",
        "2 2 2 2 2, false, UNCLEAR",
        ".97 .97 .97 .97 .97 .97 .1, true, SAME"
    })
    void aDifferenceCountsOnlyIfNearlyAllRoundsExceedTheTolerance(
            String ratios, boolean isHigherBetter, Verdict expected) {
        List<Double> rounds = Stream.of(ratios.split(" ")).map(Double::valueOf).toList();

        assertThat(Verdict.of(rounds, isHigherBetter, 0.05)).isEqualTo(expected);
    }
}
