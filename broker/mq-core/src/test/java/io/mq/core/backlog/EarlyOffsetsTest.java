package io.mq.core.backlog;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EarlyOffsetsTest {
    private final BitSet expected = new BitSet();
    private final Map<Long, Optional<ByteBuffer>> checkpoint = new HashMap<>();
    private EarlyOffsets offsets = new EarlyOffsets();

    private void add(IntStream candidates) {
        int[] added = candidates.filter(offset -> !expected.get(offset)).toArray();
        for (int offset : added) {
            offsets.add(offset);
            expected.set(offset);
        }
        offsets.compact(IntStream.of(added).asLongStream());
    }

    private void restart() {
        offsets.takeChanges(checkpoint);
        offsets = new EarlyOffsets();
        checkpoint.forEach((number, page) -> page.ifPresent(content -> offsets.load(number, content)));
    }

    @Test
    void memoryDoesNotGrowWithThePassingTraffic() {
        for (int from = 5000; from < 500_000; from += 1000) {
            add(IntStream.range(from, from + 1000).filter(offset -> offset % 3000 != 0));
        }

        assertThat(offsets.heapBytes()).isLessThanOrEqualTo(6 * EarlyOffsets.PAGE_HEAP_BYTES);
    }

    @Test
    void mergedPagesBehaveLikeABitmapAcrossCheckpoints() {
        Random random = new Random(1);
        for (int next = 0; next < 200_000; next += random.nextInt(3000)) {
            offsets.removeBelow(next);
            expected.clear(0, next);
            int from = next + random.nextInt(60_000);
            add(IntStream.range(from, from + random.nextInt(15_000)).filter(offset -> random.nextInt(300) > 0));
            if (random.nextInt(4) == 0) {
                int cut = next + random.nextInt(75_000);
                offsets.removeFrom(cut);
                expected.clear(cut, 300_000);
            }
            if (random.nextBoolean()) {
                restart();
            }

            BitSet found = new BitSet();
            found.set(0, 300_000);
            offsets.forEachGap(0, 300_000, (start, end) -> found.clear((int) start, (int) end));
            assertThat(found).isEqualTo(expected);
            assertThat(offsets.size()).isEqualTo(expected.cardinality());
            assertThat(offsets.countBelow(from)).isEqualTo(expected.get(0, from).cardinality());
            assertThat(offsets.last()).hasValue(expected.length() - 1);
        }
    }
}
