package io.mq.cluster.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.mq.core.file.SimulatedDisk;
import io.mq.core.file.SimulatedDisk.Survival;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.statemachine.StateMachine.DataApi;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a log with one entry, whose payload is stored separately. */
class EntryContentsTest {

    private static final Path CURRENT = Path.of("/raft/shards/group/current");
    private static final Path SEGMENT_FILE = CURRENT.resolve("log_1-1");
    private static final ByteString PAYLOAD = ByteString.copyFromUtf8("many messages");

    private final SimulatedDisk disk = new SimulatedDisk();
    private final List<Throwable> damages = new ArrayList<>();
    private EntryContents contents;

    @BeforeEach
    void writeTheEntry() throws IOException {
        contents = new EntryContents(disk, Path.of("/raft"), "0", DataApi.DEFAULT, damages::add);
        contents.write(entry(PAYLOAD), null).join();
        disk.createDirectories(CURRENT);
        disk.replace(SEGMENT_FILE, new byte[1]);
    }

    @AfterEach
    void close() {
        contents.close();
    }

    private static LogEntryProto entry(ByteString payload) {
        return LogEntryProto.newBuilder()
                .setTerm(1)
                .setIndex(1)
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                        .setStateMachineEntry(
                                StateMachineEntryProto.newBuilder().setStateMachineData(payload)))
                .build();
    }

    private void releaseEntry() {
        contents.releasePurged(CURRENT, 2, 1).join();
        contents.close();
    }

    @Test
    void payloadIsKeptWhileItsEntryIsInASegmentFile() {
        releaseEntry();
        assertThat(contents.read(entry(ByteString.EMPTY), null)).isCompletedWithValue(PAYLOAD);
    }

    @Test
    void powerFailureDoesNotRestoreEntryWhosePayloadWasReleased() throws IOException {
        disk.delete(SEGMENT_FILE);
        releaseEntry();
        assertThat(contents.bytes()).isZero();
        assertThat(disk.afterPowerCut(Survival.NOTHING, new Random(1)).exists(SEGMENT_FILE))
                .isFalse();
    }

    /**
     * Reading a purged payload is normal, because the log appender may have looked up the entry just before the purge.
     */
    @Test
    void readOfPurgedPayloadIsNotReportedAsCorruption() throws IOException {
        disk.delete(SEGMENT_FILE);
        releaseEntry();
        assertThatExceptionOfType(UncheckedIOException.class)
                .isThrownBy(() -> contents.read(entry(ByteString.EMPTY), null))
                .withMessageContaining("has purged");
        assertThat(damages).isEmpty();
    }
}
