package io.mq.core.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.command.LogPosition;
import io.mq.core.state.StateTables;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class HeapCheckpointStoreTest {

    /** At some numbers of tables, the store's map is about to be resized. The effect depends on their hash codes. */
    @Test
    void loadReturnsAllTablesWhateverTheirNumber() {
        Random random = new Random(1);
        List<StateTable<?, ?>> all = new ArrayList<>(StateTables.ALL);
        for (int round = 0; round < 200; round++) {
            Collections.shuffle(all, random);
            Map<StateTable<?, ?>, Map<?, ?>> tables = new HashMap<>();
            for (StateTable<?, ?> next : all) {
                StateImage image = new StateImage(LogPosition.START, 1, tables);
                HeapCheckpointStore store = new HeapCheckpointStore(image);
                store.scan(next, (key, value) -> {});

                assertThat(store.load()).isEqualTo(image);
                tables.put(next, Map.of("key", "value"));
            }
        }
    }
}
