package io.mq.cluster.ratis;

import static io.mq.core.journal.RecordingStateMachine.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.mq.cluster.history.HistoryStamps;
import io.mq.cluster.history.TermSpan;
import io.mq.cluster.ratis.ReplicaGroup.Replica;
import io.mq.cluster.ratisfixes.GuardedServer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Tests a real follower that has accepted an append but has not written it to its log yet. The test itself sends the
 * requests of leaders and candidates.
 */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class LateAppendsTest {

    private static final Duration SOON = Duration.ofSeconds(30);

    @TempDir
    private Path directory;

    private final CompletableFuture<Void> disk = new CompletableFuture<>();

    private ReplicaGroup group;
    private String leader;
    private Replica follower;
    private RaftServer server;
    private ByteString obsolete;
    private ByteString committed;

    /** The follower's last entry, which is committed. */
    private TermIndex end;

    @BeforeEach
    void startFollowerAndStopLeader() throws IOException {
        group = ReplicaGroup.start(directory, List.of("late-a", "late-b"), ReplicaGroup.ELECTION_TIMEOUT);
        Replica first = group.leader();
        leader = first.id();
        obsolete = logDataOf(first, "obsolete");
        committed = logDataOf(first, "committed");
        group.awaitAgreement("committed");
        follower = group.othersThan(first).get(0);
        group.stop(first);
        server = GuardedServer.of(follower.node().server());
        end = follower.division().getRaftLog().getLastEntryTermIndex();
    }

    private static ByteString logDataOf(Replica leader, String text) throws IOException {
        assertThat(leader.journal().submit(command(text))).succeedsWithin(SOON);
        RaftLog log = leader.division().getRaftLog();
        return log.get(leader.machine().lastIndex()).getStateMachineLogEntry().getLogData();
    }

    @AfterEach
    void stopReplicas() {
        disk.complete(null);
        group.close();
    }

    private RaftRpcRequestProto.Builder head() {
        return follower.node()
                .request(
                        SingleReplica.SHARD,
                        leader,
                        server.getId(),
                        follower.node().nextCall());
    }

    private AppendEntriesRequestProto.Builder request(long term, TermIndex previous, long commitIndex) {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(head())
                .setUnknownFields(HistoryStamps.encode(TermSpan.NO_NONCE, List.of()))
                .setLeaderTerm(term)
                .setPreviousLog(previous.toProto())
                .setLeaderCommit(commitIndex);
    }

    private static LogEntryProto.Builder entry(long term, long index, ByteString data) {
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                        .setClientId(ClientId.randomId().toByteString())
                        .setLogData(data));
    }

    private CompletableFuture<AppendEntriesReplyProto> appendAtEnd(long term, ByteString data, long commitIndex)
            throws IOException {
        return server.appendEntriesAsync(request(term, end, commitIndex)
                .addEntries(entry(term, end.getIndex() + 1, data))
                .build());
    }

    /** Returns the first 1 MiB chunk of a 17 MiB entry. */
    private static LogEntryProto firstChunk(long term, long index) {
        ByteString placeholder = ByteString.copyFrom(
                ByteBuffer.allocate(8).putInt(17 << 20).putInt(1).flip());
        LogEntryProto.Builder entry = entry(term, index, placeholder);
        entry.getStateMachineLogEntryBuilder()
                .setStateMachineEntry(StateMachineEntryProto.newBuilder()
                        .setStateMachineData(ByteString.copyFrom(new byte[1 << 20])));
        return entry.build();
    }

    private static void assertSuccess(CompletableFuture<AppendEntriesReplyProto> reply) {
        assertThat(reply)
                .succeedsWithin(SOON)
                .extracting(AppendEntriesReplyProto::getResult)
                .isEqualTo(AppendResult.SUCCESS);
    }

    @Test
    void neitherChunkNorHeartbeatCommitsAnEntryThatIsAboutToBeReplaced() throws IOException {
        long index = end.getIndex() + 1;
        long term = end.getTerm() + 2;
        assertSuccess(appendAtEnd(term - 1, obsolete, end.getIndex()));
        LateAppends.holdUntil(follower, disk);
        CompletableFuture<AppendEntriesReplyProto> replacing = appendAtEnd(term, committed, index);
        TermIndex accepted = TermIndex.valueOf(term, index);

        assertSuccess(server.appendEntriesAsync(request(term, accepted, index + 1)
                .addEntries(firstChunk(term, index + 1))
                .build()));
        assertThat(follower.shard().progress().commitIndex())
                .as("after a chunk")
                .isEqualTo(end.getIndex());
        assertSuccess(server.appendEntriesAsync(request(term, accepted, index).build()));
        assertThat(follower.shard().progress().commitIndex())
                .as("after a heartbeat")
                .isEqualTo(end.getIndex());

        disk.complete(null);
        assertSuccess(replacing);
        await().atMost(SOON).until(() -> follower.machine().lastIndex() == index);
        assertThat(follower.machine().applied()).containsExactly("obsolete", "committed", "committed");
    }

    /** After a truncation, Ratis takes every index that it has ever fsynced for durable. */
    @Test
    void entryThatReplacesOthersIsAcknowledgedOnlyAfterItsFsync() throws IOException {
        long index = end.getIndex() + 1;
        long term = end.getTerm() + 2;
        assertSuccess(server.appendEntriesAsync(request(term - 1, end, end.getIndex())
                .addEntries(entry(term - 1, index, obsolete))
                .addEntries(entry(term - 1, index + 1, obsolete))
                .build()));
        LateAppends.holdUntil(follower, disk);
        CompletableFuture<AppendEntriesReplyProto> replacing = appendAtEnd(term, committed, end.getIndex());
        CompletableFuture<AppendEntriesReplyProto> next =
                server.appendEntriesAsync(request(term, TermIndex.valueOf(term, index), end.getIndex())
                        .addEntries(entry(term, index + 1, committed))
                        .build());

        follower.gate().shut();
        disk.complete(null);
        follower.gate().awaitArrival();
        await().during(Duration.ofMillis(300)).atMost(SOON).until(() -> !replacing.isDone());

        follower.gate().open();
        assertSuccess(replacing);
        assertSuccess(next);
    }

    @Test
    void lateSnapshotRequestDoesNotUndoTheFollowersAddition() throws IOException {
        ShardStatus before = follower.shard().status();
        InstallSnapshotRequestProto.Builder late = InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(head())
                .setUnknownFields(HistoryStamps.encode(TermSpan.NO_NONCE, List.of()))
                .setLeaderTerm(before.term())
                .setLastRaftConfigurationLogEntryProto(
                        follower.division().getRaftLog().get(0));
        late.getNotificationBuilder().getFirstAvailableTermIndexBuilder().setTerm(1);

        Throwable refusal = catchThrowable(() -> server.installSnapshot(late.build()));

        assertThat(follower.shard().status().voters()).contains(follower.id());
        assertThat(refusal).hasMessageContaining("has changed the configuration");
    }

    /**
     * If the follower voted before writing the entry, it could elect a candidate that lacks the entry, and then
     * acknowledge the entry to the old leader. The old leader would commit an entry that the new leader does not have.
     */
    @Test
    void followerRejectsElectionsUntilAcceptedEntriesAreWritten() throws Exception {
        FutureTask<CompletableFuture<AppendEntriesReplyProto>> late =
                new FutureTask<>(() -> appendAtEnd(end.getTerm() + 1, committed, end.getIndex()));
        RequestVoteRequestProto vote = RequestVoteRequestProto.newBuilder()
                .setServerRequest(head())
                .setCandidateTerm(end.getTerm() + 2)
                .setCandidateLastEntry(end.toProto())
                .build();

        // The append passes its validation, and then waits for the log's write lock.
        var reading = ((RaftLogBase) follower.division().getRaftLog()).readLock();
        try (reading) {
            Thread appending = new Thread(late);
            appending.start();
            await().atMost(SOON)
                    .until(() -> Arrays.toString(appending.getStackTrace()).contains("writeLock"));

            assertThatIOException()
                    .isThrownBy(() -> server.requestVote(vote))
                    .withMessageContaining("while it appends");
            assertThatIOException()
                    .isThrownBy(() -> follower.membership().startElection(leader))
                    .withMessageContaining("while it appends");
        }

        assertSuccess(late.get());
        assertThat(server.requestVote(vote).getServerReply().getSuccess()).isFalse();
    }
}
