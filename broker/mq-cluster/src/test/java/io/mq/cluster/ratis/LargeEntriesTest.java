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
        opened.setThreshold(ENTRY_BYTES_MAX);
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
    private LogEntryProto storeLarge(long index) throws IOException {
        return entries.store(request(entry(index, LARGE))).getEntries(0);
    }

    @Test
    void largeEntryIsLoggedAsPlaceholder() throws IOException {
        LogEntryProto small = entry(1, ByteString.copyFromUtf8("more than 8 bytes"));
        assertThat(entries.store(request(small))).isEqualTo(request(small));
        AppendEntriesRequestProto logged = entries.store(request(small, entry(2, LARGE)));
        assertThat(logged.getEntries(0)).isSameAs(small);
        assertThat(logged.getEntries(1).getSerializedSize()).isLessThan(ENTRY_BYTES_MAX);
        assertThat(entries.content(small))
                .isEqualTo(small.getStateMachineLogEntry().getLogData());
        assertThat(entries.content(logged.getEntries(1))).isEqualTo(LARGE);
        assertThat(entries.isPlaceholder(small)).isFalse();
        assertThat(entries.isPlaceholder(logged.getEntries(1))).isTrue();
    }

    private List<LogEntryProto> chunks(LogEntryProto placeholder) throws IOException {
        List<LogEntryProto> chunks = new ArrayList<>();
        int offset = 0;
        do {
            chunks.add(entries.withChunk(placeholder, offset));
            offset = entries.nextOffset(chunks.getLast());
        } while (offset > 0);
        return chunks;
    }

    @Test
    void followerReceivesLargeEntryInChunks() throws IOException {
        LogEntryProto placeholder = storeLarge(1);
        List<LogEntryProto> chunks = chunks(placeholder);
        assertThat(chunks).hasSize(3);
        SimulatedDisk another = new SimulatedDisk();
        LargeEntries follower = open(another);
        assertThat(follower.store(request(chunks.get(0))).getEntriesList()).isEmpty();
        assertThatIOException()
                .isThrownBy(() -> follower.store(request(chunks.get(2))))
                .withMessageContaining("missing");
        // The leader starts again from the first chunk.
        assertThat(follower.store(request(chunks.get(0))).getEntriesList()).isEmpty();
        assertThat(follower.store(request(chunks.get(1))).getEntriesList()).isEmpty();
        assertThat(follower.store(request(chunks.get(2)))).isEqualTo(request(placeholder));
        assertThat(follower.content(placeholder)).isEqualTo(LARGE);
        assertThat(follower.store(request(chunks.get(2)))).isEqualTo(request(placeholder));
        assertThat(another.list(DIRECTORY)).hasSize(1);
    }

    @Test
    void corruptTransferIsRejectedAndCanBeRepeated() throws IOException {
        LogEntryProto placeholder = storeLarge(1);
        List<LogEntryProto> chunks = chunks(placeholder);
        Path file = disk.list(DIRECTORY).get(0);
        byte[] content = disk.content(file);
        content[50] ^= 1;
        disk.setContent(file, content);
        entries = open(disk);
        LogEntryProto damaged = entries.withChunk(placeholder, 0);
        LargeEntries follower = open(new SimulatedDisk());
        follower.store(request(damaged));
        follower.store(request(chunks.get(1)));
        assertThatIOException()
                .isThrownBy(() -> follower.store(request(chunks.get(2))))
                .withMessageContaining("damaged");
        for (LogEntryProto chunk : chunks) {
            follower.store(request(chunk));
        }
        assertThat(follower.content(placeholder)).isEqualTo(LARGE);
    }

    /**
     * Stored content must already be durable, because its placeholder in the Raft log can become durable at any moment
     * afterwards.
     */
    @Test
    void storedContentSurvivesPowerFailure() throws IOException {
        LogEntryProto placeholder = storeLarge(1);
        SimulatedDisk after = disk.afterPowerCut(Survival.NOTHING, new Random(1));
        assertThat(open(after).content(placeholder)).isEqualTo(LARGE);
    }

    @Test
    void readOfCorruptContentFails() throws IOException {
        LogEntryProto placeholder = storeLarge(1);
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
        storeLarge(1);
        storeLarge(3);
        assertThat(entries.bytes()).isEqualTo(2L * LARGE.size());
        entries.deletePurged(1, 3);
        assertThat(disk.list(DIRECTORY)).hasSize(2);
        entries.deletePurged(2, 3);
        assertThat(disk.list(DIRECTORY)).hasSize(1);
        assertThat(entries.bytes()).isEqualTo(LARGE.size());
    }

    /**
     * After a restart, the node does not know which log entry a large-entry file belongs to. It keeps the file until
     * all entries that existed at the restart are purged. Here, the last of those is entry 10.
     */
    @Test
    void fileFoundAtStartupIsDeletedOnceAllEarlierEntriesArePurged() throws IOException {
        storeLarge(1);
        entries = open(disk);
        entries.deletePurged(5, 10);
        entries.deletePurged(10, 20);
        assertThat(disk.list(DIRECTORY)).hasSize(1);
        entries.deletePurged(11, 20);
        assertThat(disk.list(DIRECTORY)).isEmpty();
    }

    /**
     * Simulates a node that was killed after it stored a large entry's content in a file, but before it appended the
     * entry's placeholder to the Raft log.
     */
    @Test
    void fileResentAfterRestartIsKeptUntilItsEntryIsPurged() throws IOException {
        LogEntryProto placeholder = storeLarge(11);
        List<LogEntryProto> chunks = chunks(placeholder);
        entries = open(disk);
        entries.deletePurged(1, 10);
        for (LogEntryProto chunk : chunks) {
            entries.store(request(chunk));
        }
        entries.deletePurged(11, 11);
        assertThat(entries.content(placeholder)).isEqualTo(LARGE);
        entries.deletePurged(12, 12);
        assertThat(disk.list(DIRECTORY)).isEmpty();
    }

    @Test
    void writeToAFullDiskLeavesNothingBehind() throws IOException {
        List<LogEntryProto> chunks = chunks(storeLarge(1));
        SimulatedDisk small = new SimulatedDisk();
        small.setCapacity(LARGE.size() - 1);
        LargeEntries full = open(small);
        assertThatIOException().isThrownBy(() -> full.storeProposed(client, 2, LARGE));
        assertThat(small.list(DIRECTORY)).isEmpty();
        full.store(request(chunks.get(0)));
        full.store(request(chunks.get(1)));
        assertThatIOException().isThrownBy(() -> full.store(request(chunks.get(2))));
        assertThat(small.list(DIRECTORY)).isEmpty();
    }

    @Test
    void partialFileIsDeletedWhenAnotherEntryArrives() throws IOException {
        List<LogEntryProto> given = chunks(storeLarge(1));
        List<LogEntryProto> next = chunks(storeLarge(2));
        SimulatedDisk another = new SimulatedDisk();
        LargeEntries follower = open(another);
        follower.store(request(given.get(0)));
        follower.store(request(next.get(0)));
        assertThat(another.list(DIRECTORY)).hasSize(1);
    }

    @Test
    void fileOfRejectedProposalIsDeleted() throws IOException {
        ByteString placeholder = entries.storeProposed(client, 1, LARGE);
        entries.storeProposed(client, 2, LARGE);
        entries.appended(entry(1, placeholder).getStateMachineLogEntry(), () -> 7);
        entries.deleteRejected(client, 1);
        assertThat(disk.list(DIRECTORY)).hasSize(2);
        entries.deleteRejected(client, 2);
        entries.deleteRejected(client, 3);
        assertThat(disk.list(DIRECTORY)).hasSize(1);
    }

    @Test
    void temporaryFilesAreDeletedOnOpen() throws IOException {
        entries.store(request(chunks(storeLarge(1)).get(0)));
        LargeEntries follower = open(disk);
        follower.deletePurged(0, 0);
        follower.deletePurged(1, 1);
        disk.create(DIRECTORY.resolve("some.tmp")).close();
        open(disk);
        assertThat(disk.list(DIRECTORY)).isEmpty();
    }
}
