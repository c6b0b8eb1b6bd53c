package io.mq.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.bench.load.LoadShape.Spread;
import java.util.OptionalInt;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LoadShapeTest {

    private static Stream<OptionalInt> partitionsOfFourMessages(Spread spread) {
        LoadShape shape = LoadShape.of(8, 3, spread);
        return LongStream.range(0, 4)
                .mapToObj(i -> shape.message(new byte[8], i).partition());
    }

    @Test
    void roundRobinCyclesThroughPartitions() {
        assertThat(partitionsOfFourMessages(Spread.ROUND_ROBIN).map(OptionalInt::getAsInt))
                .containsExactly(0, 1, 2, 0);
    }

    @Test
    void keylessMessagesHaveNoExplicitPartition() {
        assertThat(partitionsOfFourMessages(Spread.KEYLESS)).containsOnly(OptionalInt.empty());
    }
}
