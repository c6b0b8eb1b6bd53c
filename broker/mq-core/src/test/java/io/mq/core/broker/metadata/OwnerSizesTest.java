package io.mq.core.broker.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class OwnerSizesTest {

    @Test
    void cappedSumIsNeverTooLowAndAtMostAFifthTooHigh() {
        Random random = new Random(1);
        OwnerSizes sizes = new OwnerSizes();
        long[] owners = new long[5];
        for (int step = 0; step < 10_000; step++) {
            int owner = random.nextInt(owners.length);
            long size = random.nextLong(1L << random.nextInt(12));
            sizes.resize(owners[owner], size);
            owners[owner] = size;

            long cap = random.nextLong(1L << random.nextInt(13));
            long exact = LongStream.of(owners).map(each -> Math.min(each, cap)).sum();
            assertThat(sizes.sumCappedAt(cap)).isBetween(exact, exact * 121 / 100);
        }
    }
}
