package io.mq.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RoundsTest {

    @Test
    void sidesAlternateAtEachWorkloadAndRotateEachRound() throws Exception {
        List<String> turns = new ArrayList<>();

        Rounds.rotating(2, List.of("a", "b", "c"))
                .run(List.of("X", "Y"), (round, workload, side) -> turns.add(round + workload + side));

        assertThat(String.join(" ", turns)).isEqualTo("1Xa 1Xb 1Xc 1Ya 1Yb 1Yc 2Xb 2Xc 2Xa 2Yb 2Yc 2Ya");
    }
}
