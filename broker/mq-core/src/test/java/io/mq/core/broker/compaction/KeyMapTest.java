package io.mq.core.broker.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.batch.Records;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KeyMapTest {

    @Test
    void mapFillsItsShareAndStillUpdatesKnownKeys() {
        MemoryAccount memory = new MemoryAccount(Share.COMPACTION, 1 << 20);
        try (KeyMap map = new KeyMap(memory, new Random(1))) {
            int keys = 0;
            while (map.tryPut(Records.bytes("k" + keys), keys)) {
                keys++;
            }
            assertThat(keys).isGreaterThan((1 << 20) / 36);
            assertThat(memory.used()).isBetween(24L * keys, memory.limit());
            assertThat(map.get(Records.bytes("k" + keys))).isEqualTo(-1);
            assertThat(IntStream.range(0, keys)).allMatch(i -> map.get(Records.bytes("k" + i)) == i);
            assertThat(map.tryPut(Records.bytes("k0"), 1L << 40)).isTrue();
            assertThat(map.get(Records.bytes("k0"))).isEqualTo(1L << 40);
        }
        assertThat(memory.used()).isZero();
    }
}
