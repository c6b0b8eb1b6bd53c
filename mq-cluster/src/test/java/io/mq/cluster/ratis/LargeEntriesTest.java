package io.mq.cluster.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.mq.core.file.SimulatedDisk;
import io.mq.core.file.SimulatedDisk.Survival;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LargeEntriesTest {

    private static final Path DIRECTORY = Path.of("/raft/large/0");
    private static final int ENTRY_BYTES_MAX = 100;

    /** This content needs three chunks. */
    private static final ByteString LARGE = ByteString.copyFromUtf8("0123456789".repeat(250_000));

    private final ByteString client = ClientId.randomId().toByteString();
    private final SimulatedDisk disk = new SimulatedDisk();
    private LargeEntries entries;

    @BeforeEach
    void open() throws IOException {
        entries = open(disk);
    }

    private static LargeEntries open(SimulatedDisk disk) throws IOException {
        LargeEntries opened = LargeEntries.open(disk, DIRECTORY);
        opened.keepFrom(ENTRY_BYTES_MAX);
        return opened;
    }

    private LogEntryProto entry(long index, ByteString content) {
        return LogEntryProto.newBuilder()
                .setTerm(1)
                .setIndex(index)
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                        .setClientId(client)
                        .setCallId(index)
                        .setLogData(content))
                .build();
    }

    private static AppendEntriesRequestProto request(LogEntryProto... sent) {
        return AppendEntriesRequestProto.newBuilder()
                .addAllEntries(List.of(sent))
                .build();
    }

    /** Stores a large entry, and returns its placeholder in the log. */
    private LogEntryProto kept(long index) throws IOException {
        return entries.keep(request(entry(index, LARGE))).getEntries(0);
    }

    @Test
    void largeEntryIsLoggedAsPlaceholder() throws IOException {
        LogEntryProto small = entry(1, ByteString.copyFromUtf8("more than 8 bytes"));
        assertThat(entries.keep(request(small))).isEqualTo(request(small));
        AppendEntriesRequestProto logged = entries.keep(request(small, entry(2, LARGE)));
        assertThat(logged.getEntries(0)).isSameAs(small);
        assertThat(logged.getEntries(1).getSerializedSize()).isLessThan(ENTRY_BYTES_MAX);
        assertThat(entries.content(small))
                .isEqualTo(small.getStateMachineLogEntry().getLogData());
        assertThat(entries.content(logged.getEntries(1))).isEqualTo(LARGE);
        assertThat(entries.isPlaceholder(small)).isFalse();
        assertThat(entries.isPlaceholder(logged.getEntries(1))).isTrue();
    }

    private List<LogEntryProto> pieces(LogEntryProto placeholder) throws IOException {
        List<LogEntryProto> pieces = new ArrayList<>();
        int offset = 0;
        do {
            pieces.add(entries.withPiece(placeholder, offset));
            offset = entries.nextOffset(pieces.get(pieces.size() - 1));
        } while (offset > 0);
        return pieces;
    }

    @Test
    void followerReceivesLargeEntryInChunks() throws IOException {
        LogEntryProto placeholder = kept(1);
        List<LogEntryProto> pieces = pieces(placeholder);
        assertThat(pieces).hasSize(3);
        SimulatedDisk another = new SimulatedDisk();
        LargeEntries follower = open(another);
        assertThat(follower.keep(request(pieces.get(0))).getEntriesList()).isEmpty();
        assertThatIOException()
                .isThrownBy(() -> follower.keep(request(pieces.get(2))))
                .withMessageContaining("missing");
        // The leader starts again from the first chunk.
        assertThat(follower.keep(request(pieces.get(0))).getEntriesList()).isEmpty();
        assertThat(follower.keep(request(pieces.get(1))).getEntriesList()).isEmpty();
        assertThat(follower.keep(request(pieces.get(2)))).isEqualTo(request(placeholder));
        assertThat(follower.content(placeholder)).isEqualTo(LARGE);
        assertThat(follower.keep(request(pieces.get(2)))).isEqualTo(request(placeholder));
        assertThat(another.list(DIRECTORY)).hasSize(1);
    }

    @Test
    void corruptTransferIsRejectedAndCanBeRepeated() throws IOException {
        LogEntryProto placeholder = kept(1);
        List<LogEntryProto> pieces = pieces(placeholder);
        Path file = disk.list(DIRECTORY).get(0);
        byte[] content = disk.content(file);
        content[50] ^= 1;
        disk.setContent(file, content);
        entries = open(disk);
        LogEntryProto damaged = entries.withPiece(placeholder, 0);
        LargeEntries follower = open(new SimulatedDisk());
        follower.keep(request(damaged));
        follower.keep(request(pieces.get(1)));
        assertThatIOException()
                .isThrownBy(() -> follower.keep(request(pieces.get(2))))
                .withMessageContaining("damaged");
        for (LogEntryProto piece : pieces) {
            follower.keep(request(piece));
        }
        assertThat(follower.content(placeholder)).isEqualTo(LARGE);
    }

    /**
     * Stored content must already be durable, because its placeholder in the Raft log can become durable at any moment
     * afterwards.
     */
    @Test
    void storedContentSurvivesPowerFailure() throws IOException {
        LogEntryProto placeholder = kept(1);
        SimulatedDisk after = disk.afterPowerCut(Survival.NOTHING, new Random(1));
        assertThat(open(after).content(placeholder)).isEqualTo(LARGE);
    }

    @Test
    void readOfCorruptContentFails() throws IOException {
        LogEntryProto placeholder = kept(1);
        Path file = disk.list(DIRECTORY).get(0);
        byte[] content = disk.content(file);
        content[50] ^= 1;
        disk.setContent(file, content);
        assertThatIOException()
                .isThrownBy(() -> entries.content(placeholder))
                .isInstanceOf(DamagedLogException.class)
                .withMessageContaining(file.toString());
    }

    @Test
    void filesOfPurgedEntriesAreDeleted() throws IOException {
        kept(1);
        kept(3);
        assertThat(entries.bytes()).isEqualTo(2L * LARGE.size());
        entries.forget(1, 3);
        assertThat(disk.list(DIRECTORY)).hasSize(2);
        entries.forget(2, 3);
        assertThat(disk.list(DIRECTORY)).hasSize(1);
        assertThat(entries.bytes()).isEqualTo(LARGE.size());
    }

    /**
     * After a restart, the log index of a large-entry file is unknown. The file is therefore kept until the log is
     * purged beyond its last index at the restart, which is 10 here.
     */
    @Test
    void fileFoundAtStartupIsDeletedOnceAllEarlierEntriesArePurged() throws IOException {
        kept(1);
        entries = open(disk);
        entries.forget(5, 10);
        entries.forget(10, 20);
        assertThat(disk.list(DIRECTORY)).hasSize(1);
        entries.forget(11, 20);
        assertThat(disk.list(DIRECTORY)).isEmpty();
    }

    /** Simulates a node that was killed after it stored the content, but before it logged the placeholder. */
    @Test
    void fileResentAfterRestartIsKeptUntilItsEntryIsPurged() throws IOException {
        LogEntryProto placeholder = kept(11);
        List<LogEntryProto> pieces = pieces(placeholder);
        entries = open(disk);
        entries.forget(1, 10);
        for (LogEntryProto piece : pieces) {
            entries.keep(request(piece));
        }
        entries.forget(11, 11);
        assertThat(entries.content(placeholder)).isEqualTo(LARGE);
        entries.forget(12, 12);
        assertThat(disk.list(DIRECTORY)).isEmpty();
    }

    @Test
    void writeToAFullDiskLeavesNothingBehind() throws IOException {
        List<LogEntryProto> pieces = pieces(kept(1));
        SimulatedDisk small = new SimulatedDisk();
        small.setCapacity(LARGE.size() - 1);
        LargeEntries full = open(small);
        assertThatIOException().isThrownBy(() -> full.keepProposed(client, 2, LARGE));
        assertThat(small.list(DIRECTORY)).isEmpty();
        full.keep(request(pieces.get(0)));
        full.keep(request(pieces.get(1)));
        assertThatIOException().isThrownBy(() -> full.keep(request(pieces.get(2))));
        assertThat(small.list(DIRECTORY)).isEmpty();
    }

    @Test
    void partialFileIsDeletedWhenAnotherEntryArrives() throws IOException {
        List<LogEntryProto> given = pieces(kept(1));
        List<LogEntryProto> next = pieces(kept(2));
        SimulatedDisk another = new SimulatedDisk();
        LargeEntries follower = open(another);
        follower.keep(request(given.get(0)));
        follower.keep(request(next.get(0)));
        assertThat(another.list(DIRECTORY)).hasSize(1);
    }

    @Test
    void fileOfRejectedProposalIsDeleted() throws IOException {
        ByteString placeholder = entries.keepProposed(client, 1, LARGE);
        entries.keepProposed(client, 2, LARGE);
        entries.appended(entry(1, placeholder).getStateMachineLogEntry(), () -> 7);
        entries.refused(client, 1);
        assertThat(disk.list(DIRECTORY)).hasSize(2);
        entries.refused(client, 2);
        entries.refused(client, 3);
        assertThat(disk.list(DIRECTORY)).hasSize(1);
    }

    @Test
    void temporaryFilesAreDeletedOnOpen() throws IOException {
        entries.keep(request(pieces(kept(1)).get(0)));
        LargeEntries follower = open(disk);
        follower.forget(0, 0);
        follower.forget(1, 1);
        disk.create(DIRECTORY.resolve("some.tmp")).close();
        open(disk);
        assertThat(disk.list(DIRECTORY)).isEmpty();
    }
}
