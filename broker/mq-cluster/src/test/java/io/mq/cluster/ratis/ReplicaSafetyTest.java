package io.mq.cluster.ratis;

import static io.mq.core.journal.RecordingStateMachine.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.mq.cluster.history.HistoryStamps;
import io.mq.cluster.history.LogEnd;
import io.mq.cluster.history.TermSpan;
import io.mq.cluster.ratis.ReplicaGroup.Replica;
import io.mq.cluster.ratisfixes.VoteFile;
import io.mq.core.command.LogPosition;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.file.NioDisk;
import io.mq.core.file.PropertiesFile;
import io.mq.core.journal.RaftJournalConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Reproduces scenarios in which other Raft implementations have lost or invented entries. {@link ReplicaGroupTest}
 * covers a further scenario, in which an entry that only one of three replicas has must not be acknowledged.
 */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class ReplicaSafetyTest {

    private static final Duration SOON = Duration.ofSeconds(30);
    private static final Duration A_WHILE = Duration.ofSeconds(2);

    /** The maximum size of a command. */
    private static final int COMMAND_BYTES = 256 << 10;

    /** Enough commands that Ratis needs more than one request to send them. */
    private static final int COMMANDS = 24;

    private static final RaftJournalConfig CONFIG =
            new RaftJournalConfig(COMMAND_BYTES, 64 << 10, 2 * COMMANDS * COMMAND_BYTES, COMMANDS);

    @TempDir
    private Path directory;

    private ReplicaGroup group;

    @BeforeEach
    void startReplicas() throws IOException {
        group = ReplicaGroup.start(directory, CONFIG);
    }

    @AfterEach
    void stopReplicas() {
        group.close();
    }

    private static void submit(Replica replica, String text) {
        assertThat(replica.journal().submit(command(text))).succeedsWithin(SOON);
    }

    private static void assertOutcomeUnknown(CompletableFuture<?> future) {
        assertThat(future.handle((answer, failure) -> true)).succeedsWithin(SOON);
        BrokerException answer = (BrokerException)
                catchThrowableOfType(CompletionException.class, future::join).getCause();
        assertThat(answer.reason()).isEqualTo(Reason.OUTCOME_UNKNOWN);
    }

    private static long end(Replica replica) throws IOException {
        return replica.shard().status().end().index();
    }

    private static long lastTerm(Replica replica) throws IOException {
        return replica.shard().status().end().term();
    }

    @Test
    void termDoesNotDecreaseAfterPowerFailure() throws IOException {
        for (int i = 0; i < 3; i++) {
            Replica leader = group.leader();
            submit(leader, "before" + i);
            group.awaitAgreement("before" + i);
            group.othersThan(leader).get(i % 2).membership().startElection(leader.id());
            await().atMost(SOON).until(() -> !leader.info().isLeader());
        }
        Replica last = group.leader();
        submit(last, "last");
        group.awaitAgreement("last");
        Map<String, Long> terms = new HashMap<>();
        group.running().forEach(each -> terms.put(each.id(), each.info().getCurrentTerm()));
        Random random = new Random(1);
        for (Map.Entry<String, PowerCut> cut :
                group.losePower(List.copyOf(group.running())).entrySet()) {
            assertThat(cut.getValue().restoreTorn(random)).isPositive();
        }
        group.restoreLinks();
        for (String id : terms.keySet()) {
            Replica again = group.start(id);
            assertThat(again.info().getCurrentTerm()).isGreaterThanOrEqualTo(terms.get(id));
        }
        submit(group.leader(), "after");
        group.awaitAgreement("after");
        assertThat(group.leader().machine().applied())
                .containsExactly("before0", "before1", "before2", "last", "after");
    }

    @Test
    void rejoiningReplicaDoesNotApplyItsUncommittedEntry() throws IOException {
        Replica cutOff = group.leader();
        submit(cutOff, "before");
        group.awaitAgreement("before");
        cutOff.awaitQuiet();
        long end = end(cutOff);
        group.isolate(cutOff);
        CompletableFuture<Boolean> doubtful = cutOff.journal().submit(command("doubtful"));
        await().atMost(SOON).until(() -> end(cutOff) > end);
        Replica next = group.leaderOf(group.othersThan(cutOff));
        group.stop(cutOff);
        assertOutcomeUnknown(doubtful);
        Replica again = group.start(cutOff.id());
        assertThat(end(again)).isGreaterThan(end);
        await().during(A_WHILE)
                .atMost(SOON)
                .until(() -> !again.machine().applied().contains("doubtful"));
        submit(next, "after");
        group.restoreLinks();
        group.awaitAgreement("after");
        assertThat(again.machine().applied()).containsExactly("before", "after");
        assertThat(next.machine().applied()).containsExactly("before", "after");
    }

    /** After a failed fsync the file may appear to contain the entry, and still lose it later. */
    @Test
    void resentEntryIsNotAcknowledgedAfterFailedFsync() throws IOException {
        Replica leader = group.leader();
        submit(leader, "before");
        group.awaitAgreement("before");
        leader.awaitQuiet();
        Replica failing = group.othersThan(leader).get(0);
        Replica slow = group.othersThan(leader).get(1);
        slow.gate().shut();
        failing.gate().failNext();
        CompletableFuture<Boolean> waiting = leader.journal().submit(command("waiting"));
        slow.gate().awaitArrival();
        await().atMost(SOON)
                .until(() -> failing.gate().hasFailed() && !failing.journal().isHealthy());
        await().during(A_WHILE).atMost(SOON).until(() -> !waiting.isDone());
        assertThat(failing.machine().applied()).containsExactly("before");
        slow.gate().open();
        assertThat(waiting).succeedsWithin(SOON);
        group.stop(failing);
        Replica again = group.start(failing.id(), LogPosition.START);
        submit(leader, "after");
        group.awaitAgreement("after");
        assertThat(again.machine().applied()).containsExactly("before", "waiting", "after");
    }

    /**
     * A leader replicates entries of an earlier term to a majority. They must not count as committed, because a replica
     * with an entry of a newer term can still be elected and overwrite them. See Ongaro and Ousterhout, In Search of an
     * Understandable Consensus Algorithm, 5.4.2 and figure 8.
     */
    @Test
    void entryOfAnEarlierTermIsNotCommittedByReachingAMajority() throws IOException {
        Replica first = group.leader();
        submit(first, "before");
        group.awaitAgreement("before");
        first.awaitQuiet();
        long end = end(first);
        long earlier = lastTerm(first);

        // The first replica has entries that no other replica has.
        Replica one = group.othersThan(first).get(0);
        Replica other = group.othersThan(first).get(1);
        LinkFaults.cutEntries(one.id(), other.id(), any -> true);
        LinkFaults.cutEntries(other.id(), one.id(), any -> true);
        group.isolate(first);
        List<CompletableFuture<Boolean>> doubtful = new ArrayList<>();
        for (int i = 0; i < COMMANDS; i++) {
            doubtful.add(first.journal().submit(command("%02d%s".formatted(i, "x".repeat(COMMAND_BYTES - 100)))));
        }
        await().atMost(SOON).until(() -> end(first) >= end + COMMANDS);

        // The second replica is elected, and is the only one with an entry of its term.
        Replica second = await().atMost(SOON)
                .until(
                        () -> lastTerm(one) > earlier ? one : lastTerm(other) > earlier ? other : null,
                        elected -> elected != null);
        Replica third = second.equals(one) ? other : one;
        group.isolate(second);
        assertThat(end(third)).isEqualTo(end);

        // The first replica is re-elected with the third's vote. Only the entries of the earlier term reach the third.
        LinkFaults.restore(third.id(), first.id());
        LinkFaults.cutEntries(first.id(), third.id(), request -> hasEntryAfter(earlier, request));
        await().atMost(SOON).until(() -> end(third) > end + 1);
        assertThat(lastTerm(third)).isEqualTo(earlier);
        assertThat(first.info().isLeader()).isTrue();
        await().during(A_WHILE)
                .atMost(SOON)
                .until(() -> first.machine().applied().size() == 1
                        && third.machine().applied().size() == 1);

        // The second replica wins an election with the third's vote. The third then discards the entries that it got
        // from the first.
        group.isolate(first);
        LinkFaults.restore(second.id(), third.id());
        LinkFaults.restore(third.id(), second.id());
        assertThat(group.leaderOf(List.of(second, third))).isSameAs(second);
        submit(second, "after");
        group.restoreLinks();
        group.awaitAgreement("after");
        doubtful.forEach(ReplicaSafetyTest::assertOutcomeUnknown);
        assertThat(group.running())
                .allSatisfy(each -> assertThat(each.machine().applied()).containsExactly("before", "after"));
    }

    /**
     * After a reconnect, a leader resends the unacknowledged entries together with newer ones, while the follower is
     * still writing the first request.
     */
    @Test
    void followerAcknowledgesOnlyWrittenEntriesWhenAppendsOverlap() throws Exception {
        Replica leader = group.leader();
        Replica follower = quietFollowerOf(leader);
        follower.gate().shut();
        List<AppendEntriesReplyProto> replies = new CopyOnWriteArrayList<>();
        ManagedChannel channel = channel(follower);
        StreamObserver<AppendEntriesRequestProto> link = link(channel, replies);
        link.onNext(append(leader, follower, 1));
        follower.gate().awaitArrival();
        link.onNext(append(leader, follower, 1));
        link.onNext(append(leader, follower, 3));
        await().during(A_WHILE).atMost(SOON).until(replies::isEmpty);
        follower.gate().open();
        await().atMost(SOON).until(() -> replies.size() == 3);
        long end = end(follower);
        assertThat(replies)
                .allSatisfy(reply -> assertThat(reply.getMatchIndex()).isLessThanOrEqualTo(end));
        channel.shutdownNow();
    }

    /** A failed append may have changed the log or the configuration in part. */
    @Test
    void followerReopensLogAndCatchesUpAfterFailedAppend() throws IOException {
        Replica leader = group.leader();
        Replica follower = quietFollowerOf(leader);
        assertThat(follower.shard().whyToReopen()).isEmpty();
        AppendEntriesRequestProto sound = append(leader, follower, 1);
        LogEntryProto ofAnEarlierTerm = sound.getEntries(0).toBuilder()
                .setTerm(sound.getLeaderTerm() - 1)
                .build();
        ManagedChannel channel = channel(follower);
        link(channel, new ArrayList<>())
                .onNext(sound.toBuilder().setEntries(0, ofAnEarlierTerm).build());
        await().atMost(SOON).until(() -> follower.shard().whyToReopen().isPresent());
        channel.shutdownNow();
        submit(leader, "after");
        follower.shard().reopen();
        group.awaitAgreement("after");
        assertThat(follower.machine().applied()).containsExactly("before", "after");
        assertThat(follower.shard().whyToReopen()).isEmpty();
    }

    @Test
    void followerAcknowledgesNothingOnAFullDiskAndResumesWithoutARestart() throws IOException {
        Replica leader = group.leader();
        Replica full = quietFollowerOf(leader);
        Replica slow = group.othersThan(leader).get(1);
        slow.gate().shut();
        full.gate().refuseNextWrite();
        CompletableFuture<Boolean> waiting = leader.journal().submit(command("waiting"));
        await().atMost(SOON).until(full.shard()::isOutOfSpace);
        await().during(A_WHILE).atMost(SOON).until(() -> !waiting.isDone());
        slow.gate().open();

        full.shard().suspend();
        full.shard().reopen();
        submit(leader, "after");
        group.awaitAgreement("after");
        assertThat(full.machine().applied()).containsExactly("before", "waiting", "after");
    }

    @Test
    void leaderIsReplacedOnAFullDiskAndResumesWithoutARestart() throws IOException {
        Replica full = group.leader();
        quietFollowerOf(full);
        full.gate().refuseNextWrite();
        CompletableFuture<Boolean> unknown = full.journal().submit(command("unknown"));
        await().atMost(SOON).until(full.shard()::isOutOfSpace);
        full.shard().suspend();
        await().atMost(SOON).until(unknown::isCompletedExceptionally);

        submit(group.leaderOf(group.othersThan(full)), "after");
        full.shard().reopen();
        group.awaitAgreement("after");
        assertThat(full.machine().applied())
                .startsWith("before")
                .endsWith("after")
                .doesNotHaveDuplicates();
    }

    @Test
    void voteSurvivesAFullDiskAndARestart() throws IOException {
        Replica leader = group.leader();
        Replica full = quietFollowerOf(leader);
        long term = full.termOnDisk();
        full.gate().refusesMetadata = true;
        group.stop(leader);
        await().atMost(SOON).until(full.shard()::isOutOfSpace);

        group.stop(full);
        assertThat(PropertiesFile.read(new NioDisk(), fileOf(full, "current/" + VoteFile.NAME)))
                .hasEntrySatisfying(
                        "term",
                        stored -> assertThat(Long.parseLong((String) stored)).isGreaterThanOrEqualTo(term));
        group.start(full.id());
        submit(group.leader(), "after");
        group.awaitAgreement("after");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void logReopensAtTheNextAttemptIfTheDiskWasFullAtTheFirst() throws IOException {
        Replica full = quietFollowerOf(group.leader());
        full.shard().suspend();
        Path lock = fileOf(full, "in_use.lock");
        Files.delete(lock);
        Files.createSymbolicLink(lock, Path.of("/dev/full"));
        full.shard().reopen();
        assertThat(full.shard().exists()).isTrue();
        assertThat(full.shard().isOutOfSpace()).isTrue();

        Files.delete(lock);
        full.shard().suspend();
        full.shard().reopen();
        assertThat(full.shard().isOutOfSpace()).isFalse();
        submit(group.leader(), "after");
        group.awaitAgreement("after");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void configurationThatAFullDiskHasRefusedIsStoredAfterAReopening() throws IOException {
        Replica leader = group.leader();
        Replica full = quietFollowerOf(leader);
        Path file = fileOf(full, "current/" + LogFiles.CONFIGURATION);
        long before = LogEntryProto.parseFrom(Files.readAllBytes(file)).getIndex();
        Files.createSymbolicLink(Path.of(file + ".tmp"), Path.of("/dev/full"));

        // Each new leader appends the configuration.
        group.stop(leader);
        await().atMost(SOON).until(() -> full.shard().whyToReopen().isPresent());
        group.start(leader.id());
        full.shard().reopen();

        submit(group.leader(), "after");
        group.awaitAgreement("after");
        assertThat(LogEntryProto.parseFrom(Files.readAllBytes(file)).getIndex()).isGreaterThan(before);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 7})
    void replicaStartsWithAConfigurationThatIsCutOff(int bytes) throws IOException {
        Replica full = quietFollowerOf(group.leader());
        Path file = fileOf(full, "current/" + LogFiles.CONFIGURATION);
        group.stop(full);
        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), bytes));

        group.start(full.id());

        submit(group.leader(), "after");
        group.awaitAgreement("after");
    }

    private static Path fileOf(Replica replica, String name) {
        return replica.node().directory(SingleReplica.SHARD).resolve(name);
    }

    /** Returns an idle follower, after all replicas have applied "before". */
    private Replica quietFollowerOf(Replica leader) {
        submit(leader, "before");
        group.awaitAgreement("before");
        Replica follower = group.othersThan(leader).get(0);
        follower.awaitQuiet();
        return follower;
    }

    private static ManagedChannel channel(Replica replica) {
        return NettyChannelBuilder.forTarget(replica.node().self().getAddress())
                .usePlaintext()
                .build();
    }

    /** Opens an append stream to the follower, as a leader does. */
    private static StreamObserver<AppendEntriesRequestProto> link(
            ManagedChannel channel, List<AppendEntriesReplyProto> replies) {
        return RaftServerProtocolServiceGrpc.newStub(channel).appendEntries(new StreamObserver<>() {
            @Override
            public void onNext(AppendEntriesReplyProto reply) {
                replies.add(reply);
            }

            @Override
            public void onError(Throwable failure) {
                // The test detects a stream error by the missing replies.
            }

            @Override
            public void onCompleted() {}
        });
    }

    /** Builds a request with the given number of entries after the end of the follower's log. */
    private static AppendEntriesRequestProto append(Replica leader, Replica follower, int entries) throws IOException {
        LogEnd previous = leader.shard().status().end();
        AppendEntriesRequestProto.Builder request = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(ByteString.copyFromUtf8(leader.id()))
                        .setReplyId(ByteString.copyFromUtf8(follower.id()))
                        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(
                                follower.node().group(SingleReplica.SHARD))))
                .setUnknownFields(HistoryStamps.encode(TermSpan.NO_NONCE, List.of()))
                .setLeaderTerm(previous.term())
                .setPreviousLog(
                        TermIndex.valueOf(previous.term(), previous.index()).toProto());
        for (int i = 1; i <= entries; i++) {
            request.addEntries(LogEntryProto.newBuilder()
                    .setTerm(previous.term())
                    .setIndex(previous.index() + i)
                    .setStateMachineLogEntry(
                            StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFromUtf8("entry " + i))));
        }
        return request.build();
    }

    private static boolean hasEntryAfter(long term, AppendEntriesRequestProto request) {
        return request.getEntriesList().stream().anyMatch(entry -> entry.getTerm() > term);
    }
}
