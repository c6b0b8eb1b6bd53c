package io.mq.cluster.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.file.Disk;
import io.mq.core.file.NioDisk;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which segment files remain when a log is opened with a checkpoint at entry 25 of term 3. */
class LogFitsCheckpointTest {

    @TempDir
    private Path current;

    private final Disk disk = new NioDisk();

    /** Creates a minimal segment file. Recovery reads only the file's name and the beginning of its first entry. */
    private void file(long first, long last, long term) throws IOException {
        try (OutputStream out = Files.newOutputStream(current.resolve("log_%d-%d".formatted(first, last)))) {
            out.write("RaftLog1".getBytes(StandardCharsets.US_ASCII));
            LogEntryProto.newBuilder().setTerm(term).setIndex(first).build().writeDelimitedTo(out);
        }
    }

    private List<String> remaining() throws IOException {
        new LogFiles(disk).fitToCheckpoint(current, TermIndex.valueOf(3, 25));
        return disk.list(current).stream()
                .map(file -> file.getFileName().toString())
                .toList();
    }

    @Test
    void logThatMatchesCheckpointIsKept() throws IOException {
        file(10, 19, 2);
        file(20, 29, 3);
        assertThat(remaining()).containsExactlyInAnyOrder("log_10-19", "log_20-29");
    }

    @Test
    void segmentsLeftByInterruptedPurgeAreDeleted() throws IOException {
        file(0, 9, 1);
        file(26, 29, 3);
        assertThat(remaining()).containsExactly("log_26-29");
    }

    @Test
    void logThatConflictsWithCheckpointIsDeleted() throws IOException {
        file(10, 19, 1);
        file(20, 29, 2);
        file(30, 39, 2);
        assertThat(remaining()).isEmpty();
    }

    /** The entries after the checkpoint must stay, because the replica may have acknowledged them. */
    @Test
    void newLeadersEntriesAfterConflictingSegmentAreKept() throws IOException {
        file(20, 25, 2);
        file(26, 29, 3);
        assertThat(remaining()).containsExactly("log_26-29");
    }

    @Test
    void gapAfterTheCheckpointIsRefusedAndNothingIsDeleted() throws IOException {
        file(20, 29, 3);
        file(40, 49, 3);
        assertThatThrownBy(this::remaining)
                .isInstanceOf(DamagedLogException.class)
                .hasMessageContainingAll("log_40-49", "continues at entry 40", LogFiles.ADVICE);
        assertThat(disk.list(current)).hasSize(2);
    }
}
