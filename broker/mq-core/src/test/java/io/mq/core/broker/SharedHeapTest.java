package io.mq.core.broker;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SharedHeapTest {

    @ParameterizedTest
    @CsvSource({"4096, 100, 4096", "4096, 25, 1024", "4096, 1, 256", "200, 50, 200"})
    void budgetIsSizedFromItsPartOfTheHeap(long heapMib, int percent, long ownMib) {
        assertThat(BrokerConfig.ownHeapBytes(heapMib << 20, percent)).isEqualTo(ownMib << 20);
    }
}
