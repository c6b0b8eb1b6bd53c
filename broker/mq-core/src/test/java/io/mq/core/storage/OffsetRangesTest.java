package io.mq.core.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.Random;
import org.junit.jupiter.api.Test;

class OffsetRangesTest {
    private final OffsetRanges ranges = new OffsetRanges();

    @Test
    void containsTheLatestRangeAndHasNoFalsePositives() {
        Random random = new Random(1);
        BitSet added = new BitSet();
        for (int i = 0; i < 200; i++) {
            int from = random.nextInt(1000);
            int to = from + 1 + random.nextInt(20);
            ranges.add(from, to);
            added.set(from, to);

            assertThat(ranges.contains(from, to)).isTrue();
            for (int offset = added.nextClearBit(0); offset < 1020; offset = added.nextClearBit(offset + 1)) {
                assertThat(ranges.contains(offset, offset + 1)).isFalse();
            }
        }
    }

    @Test
    void unboundedSetKeepsOverlappingAndEmptyRangesInAnyOrder() {
        OffsetRanges all = OffsetRanges.unbounded();
        Random random = new Random(1);
        BitSet added = new BitSet();
        for (int i = 0; i < 100; i++) {
            int from = random.nextInt(1000);
            int to = from + random.nextInt(20);
            all.add(from, to);
            added.set(from, to);
        }

        for (int offset = 0; offset < 1020; offset++) {
            assertThat(all.contains(offset, Math.max(offset + 1, added.nextClearBit(offset))))
                    .isEqualTo(added.get(offset));
        }
    }

    @Test
    void mergesAdjacentRanges() {
        ranges.add(20, 30);
        ranges.add(0, 10);
        ranges.add(10, 20);

        assertThat(ranges.contains(0, 30)).isTrue();
        assertThat(ranges.contains(0, 31)).isFalse();
    }
}
