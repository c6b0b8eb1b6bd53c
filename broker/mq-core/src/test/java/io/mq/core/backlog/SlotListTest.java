package io.mq.core.backlog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SlotListTest {
    private final SlotList slots = new SlotList();
    private final NavigableMap<Long, Slot> expected = new TreeMap<>();

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 20, 200})
    void behavesLikeASortedMap(int offsets) {
        Random random = new Random(offsets);
        long offset = 0;
        for (int step = 0; step < 3000; step++) {
            offset = random.nextInt(8) == 0 ? random.nextInt(offsets) : (offset + 1) % offsets;
            toggle(offset);
            if (random.nextInt(20) == 0) {
                slots.trimToSize();
            }

            long wanted = random.nextInt(offsets + 2) - 1L;
            assertThat(slots.ceilingIndex(wanted))
                    .isEqualTo(expected.headMap(wanted).size());
            assertThat(slots).isEqualTo(List.copyOf(expected.values()));
        }
    }

    private void toggle(long offset) {
        if (expected.containsKey(offset)) {
            slots.delete(expected.remove(offset));
        } else {
            expected.put(offset, new Slot(offset, Slot.NO_KEY, 0, 0));
            slots.insert(expected.get(offset));
        }
    }
}
