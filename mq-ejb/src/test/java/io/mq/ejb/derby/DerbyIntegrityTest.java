package io.mq.ejb.derby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.checkpoint.CheckpointStore;
import io.mq.core.checkpoint.Deltas;
import io.mq.core.file.CorruptFileException;
import io.mq.core.message.PartitionId;
import io.mq.core.state.group.GroupOffset;
import io.mq.core.state.table.StateImage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class DerbyIntegrityTest {

    private static final String GROUP = "group-".repeat(40);

    @TempDir
    private Path directory;

    /** The rows fill leaf and branch pages of an index. Deleting them leaves free pages. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void flippedBitInAnyPageThatHeldARowFailsTheLoad(boolean isDeleted) throws IOException {
        Deltas rows = Deltas.at(1, 2);
        for (int i = 0; i < 40; i++) {
            rows.with(new GroupOffset(GROUP, new PartitionId(1, i), 1, "m".repeat(1000), Instant.EPOCH));
        }
        try (CheckpointStore store = new TemplateCheckpointStore(directory)) {
            store.save(rows.delta());
            if (isDeleted) {
                store.replace(StateImage.EMPTY);
            }
        }

        int flips = 0;
        for (Path file : DerbyDatabase.tree(directory.resolve("derby/seg0"), Comparator.naturalOrder())) {
            byte[] sound = Files.isRegularFile(file) ? Files.readAllBytes(file) : new byte[0];
            String text = new String(sound, StandardCharsets.ISO_8859_1);
            for (int at = text.indexOf(GROUP); at >= 0; at = text.indexOf(GROUP, (at / 4096 + 1) * 4096)) {
                byte[] damaged = sound.clone();
                damaged[at] ^= 1;
                Files.write(file, damaged);
                assertThatThrownBy(this::load, "%s@%d", file, at).isInstanceOf(CorruptFileException.class);
                Files.write(file, sound);
                flips++;
            }
        }

        assertThat(flips).isPositive();
        assertThat(load()).isEqualTo(isDeleted ? StateImage.EMPTY : rows.image());
    }

    private StateImage load() throws IOException {
        try (CheckpointStore store = DerbyCheckpointStore.open(directory)) {
            return store.load();
        }
    }
}
