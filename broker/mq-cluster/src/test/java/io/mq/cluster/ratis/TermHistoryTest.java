package io.mq.cluster.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.file.NioDisk;
import io.mq.core.file.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TermHistoryTest {

    @TempDir
    private Path directory;

    private TermHistory terms;

    @BeforeEach
    void openEmpty() throws IOException {
        terms = open();
    }

    private TermHistory open() throws IOException {
        return TermHistory.open(new NioDisk(), directory.resolve("terms"));
    }

    @Test
    void termIsLookedUpFromNearestRecordedIndexAtOrBelow() throws IOException {
        terms.recordTerm(1, 10);
        terms.recordTerm(1, 11);
        terms.recordTerm(3, 15);
        assertThat(terms.termOf(10)).hasValue(1);
        assertThat(terms.termOf(14)).hasValue(1);
        assertThat(terms.termOf(15)).hasValue(3);
        assertThat(terms.termOf(99)).hasValue(3);
    }

    @Test
    void termIsUnknownBeforeFirstRecordedIndex() throws IOException {
        assertThat(terms.termOf(5)).isEmpty();
        terms.recordTerm(2, 6);
        assertThat(terms.termOf(5)).isEmpty();
    }

    @Test
    void historySurvivesRestartAndReplay() throws IOException {
        terms.recordTerm(1, 10);
        terms.recordTerm(3, 15);
        terms = open();
        terms.recordTerm(1, 12);
        terms.recordTerm(3, 16);
        terms.recordTerm(4, 20);
        assertThat(terms.termOf(14)).hasValue(1);
        assertThat(terms.termOf(19)).hasValue(3);
        assertThat(open().termOf(20)).hasValue(4);
    }

    @Test
    void oldestTermIsDroppedWhenLimitIsExceeded() throws IOException {
        // Use a simulated disk. Each term costs two fsyncs, which would add up to seconds on a real disk.
        SimulatedDisk disk = new SimulatedDisk();
        Path file = Path.of("/raft/terms");
        disk.createDirectories(file.getParent());
        TermHistory many = TermHistory.open(disk, file);
        for (int term = 1; term <= 1_001; term++) {
            many.recordTerm(term, term);
        }
        assertThat(TermHistory.open(disk, file).termOf(1)).isEmpty();
        assertThat(TermHistory.open(disk, file).termOf(2)).hasValue(2);
    }

    @Test
    void corruptFileIsReported() throws IOException {
        Files.writeString(directory.resolve("terms"), "what=ever");
        assertThatThrownBy(this::open).isInstanceOf(IOException.class).hasMessageContaining("terms is damaged");
    }
}
