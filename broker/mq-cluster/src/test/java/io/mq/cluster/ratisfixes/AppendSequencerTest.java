package io.mq.cluster.ratisfixes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Test;

/** Tests the ordering of appends against a mock Ratis server, whose responses the test controls. */
class AppendSequencerTest {

    private static final RaftPeerId SELF = RaftPeerId.valueOf("n1.1");
    private static final RaftGroupId GROUP = RaftGroupId.randomId();
    private static final Duration SOON = Duration.ofSeconds(10);
    private static final int CALL_MILLIS = 20;

    /** The pending responses to the requests that reached Ratis, in order. */
    private final List<CompletableFuture<AppendEntriesReplyProto>> passed = new CopyOnWriteArrayList<>();

    private volatile AppendEntriesRequestProto lastRequest;

    /** If not null, Ratis rejects requests immediately with this exception. */
    private volatile IOException refusal;

    /** The number of concurrent calls into Ratis, recorded at each call. */
    private final List<Integer> concurrentCallCounts = new CopyOnWriteArrayList<>();

    private final AtomicInteger activeCalls = new AtomicInteger();

    /** The append failures that were reported to the replica. */
    private final List<Throwable> reportedFailures = new CopyOnWriteArrayList<>();

    private final AppendSequencer appends = new AppendSequencer(reportedFailures::add);

    private final Object stateMachine = Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {StateMachine.class, ReplicationHooks.class},
            (proxy, method, arguments) -> switch (method.getName()) {
                case "appends" -> appends;
                case "snapshotRequests" -> new SnapshotRequests();
                case "isTakingRequests" -> true;
                default -> null;
            });

    /** The last applied index that the replica reports. */
    private volatile long applied;

    private volatile long committed;

    private volatile long flushed = Long.MAX_VALUE;

    private volatile LifeCycle.State state = LifeCycle.State.RUNNING;

    private final Object info = Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {DivisionInfo.class},
            (proxy, method, arguments) -> method.getName().equals("getLifeCycleState") ? state : (Object) applied);

    private final Object log = Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {RaftLog.class},
            (proxy, method, arguments) -> switch (method.getName()) {
                case "getFlushIndex" -> flushed;
                default -> committed;
            });

    private final Object replica = Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Division.class},
            (proxy, method, arguments) -> switch (method.getName()) {
                case "getStateMachine" -> stateMachine;
                case "getInfo" -> info;
                case "getRaftLog" -> log;
                default -> null;
            });

    private final RaftServer server = GuardedServer.of((RaftServer) Proxy.newProxyInstance(
            RaftServer.class.getClassLoader(),
            new Class<?>[] {RaftServer.class},
            (proxy, method, arguments) -> switch (method.getName()) {
                case "getId" -> SELF;
                case "getProperties" -> {
                    RaftProperties properties = new RaftProperties();
                    Log.setSegmentCacheSizeMax(properties, SizeInBytes.valueOf(1));
                    yield properties;
                }
                case "getDivision" -> replica;
                case "appendEntriesAsync" -> mockAppend((AppendEntriesRequestProto) arguments[0]);
                case "installSnapshot" ->
                    InstallSnapshotReplyProto.newBuilder()
                            .setResult(InstallSnapshotResult.SNAPSHOT_INSTALLED)
                            .build();
                default -> null;
            }));

    private CompletableFuture<AppendEntriesReplyProto> mockAppend(AppendEntriesRequestProto request)
            throws InterruptedException {
        lastRequest = request;
        concurrentCallCounts.add(activeCalls.incrementAndGet());
        TimeUnit.MILLISECONDS.sleep(CALL_MILLIS);
        activeCalls.decrementAndGet();
        if (refusal != null) {
            return CompletableFuture.failedFuture(refusal);
        }
        CompletableFuture<AppendEntriesReplyProto> answer = new CompletableFuture<>();
        passed.add(answer);
        return answer;
    }

    private static RaftRpcRequestProto head() {
        return RaftRpcRequestProto.newBuilder()
                .setReplyId(SELF.toByteString())
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(GROUP))
                .build();
    }

    private static AppendEntriesRequestProto.Builder request(int first, int last) {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(head())
                .addAllEntries(IntStream.rangeClosed(first, last)
                        .mapToObj(index ->
                                LogEntryProto.newBuilder().setIndex(index).build())
                        .toList());
    }

    private CompletableFuture<AppendEntriesReplyProto> append(int first, int last) throws IOException {
        return server.appendEntriesAsync(request(first, last).build());
    }

    /** Ratis answers at once if a former leader's log already has the entries. */
    @Test
    void replyWaitsForTheFsyncOfItsEntries() throws IOException {
        flushed = 1;
        CompletableFuture<AppendEntriesReplyProto> reply = append(1, 2);

        passed.get(0).complete(AppendEntriesReplyProto.getDefaultInstance());

        assertThat(reply).isNotDone();
        flushed = 2;
        assertThat(reply).succeedsWithin(SOON);
    }

    @Test
    void noAppendReachesRatisAfterAFailedWrite() throws IOException {
        var _ = append(3, 4);
        CompletableFuture<AppendEntriesReplyProto> waiting = append(1, 3);

        passed.get(0).completeExceptionally(new IOException("No space left on device"));

        assertThat(waiting).isCompletedExceptionally();
        assertThat(append(1, 3)).isCompletedExceptionally();
        assertThat(passed).hasSize(1);
    }

    @Test
    void overlappingAppendWaitsAndIsNotOvertaken() throws IOException {
        CompletableFuture<AppendEntriesReplyProto> shorter = append(1, 2);
        CompletableFuture<AppendEntriesReplyProto> longer = append(1, 5);
        CompletableFuture<AppendEntriesReplyProto> behind = append(6, 7);
        assertThat(passed).hasSize(1);
        passed.get(0).complete(AppendEntriesReplyProto.getDefaultInstance());
        assertThat(passed).hasSize(3);
        passed.get(1).complete(AppendEntriesReplyProto.getDefaultInstance());
        assertThat(shorter).isCompleted();
        assertThat(longer).isCompleted();
        assertThat(behind).isNotDone();
    }

    /**
     * The new leader's append must wait, because it is validated against the preceding entry, which the old leader's
     * append may be about to replace.
     */
    @Test
    void appendOfAnotherTermWaitsThoughItDoesNotOverlap() throws IOException {
        var earlier = server.appendEntriesAsync(request(1, 2).setLeaderTerm(2).build());
        var later = server.appendEntriesAsync(request(3, 3).setLeaderTerm(3).build());
        assertThat(passed).hasSize(1);
        passed.get(0).complete(AppendEntriesReplyProto.getDefaultInstance());
        assertThat(passed).hasSize(2);
        assertThat(earlier).isCompleted();
        assertThat(later).isNotDone();
    }

    @Test
    void firstAppendOfALogCommitsNothingBeyondItsEntries() throws IOException {
        assertThat(server.appendEntriesAsync(request(0, 2).setLeaderCommit(9).build()))
                .isNotDone();
        assertThat(lastRequest.getLeaderCommit()).isEqualTo(2);
    }

    @Test
    void rejectsAppendWhenTooManyAreUnfinished() throws IOException {
        for (int index = 0; index < AppendSequencer.UNFINISHED_MAX; index++) {
            assertThat(append(index, index)).isNotDone();
        }
        assertThatIOException().isThrownBy(() -> append(20, 20)).withMessageContaining("has yet to write");
        passed.get(0).complete(AppendEntriesReplyProto.getDefaultInstance());
        assertThat(append(20, 20)).isNotDone();
    }

    @Test
    void appendsThatNeverFinishCountAsAFailureUnlessTheReplicaIsBusy() throws IOException {
        for (int index = 0; index < AppendSequencer.UNFINISHED_MAX; index++) {
            assertThat(append(index, index)).isNotDone();
        }
        committed = 1;
        refuseManyAppends();
        assertThat(reportedFailures).isEmpty();

        applied = 1;
        refuseManyAppends();

        assertThat(reportedFailures).singleElement().asString().contains("did not finish");
    }

    private void refuseManyAppends() {
        for (int i = 0; i < AppendSequencer.REFUSALS_MAX; i++) {
            assertThatIOException().isThrownBy(() -> append(20, 20));
        }
    }

    /** When Ratis installs a snapshot, it drops unwritten entries and never completes their futures. */
    @Test
    void snapshotInstallationFailsUnfinishedAppends() throws IOException {
        CompletableFuture<AppendEntriesReplyProto> dropped = append(1, 9);
        CompletableFuture<AppendEntriesReplyProto> waiting = append(1, 9);
        server.installSnapshot(InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(head())
                .build());
        for (CompletableFuture<AppendEntriesReplyProto> each : List.of(dropped, waiting)) {
            assertThat(each)
                    .failsWithin(SOON)
                    .withThrowableOfType(ExecutionException.class)
                    .withMessageContaining("a snapshot was installed");
        }
        CompletableFuture<AppendEntriesReplyProto> next = append(6, 12);
        assertThat(passed).hasSize(2);
        passed.get(1).complete(AppendEntriesReplyProto.getDefaultInstance());
        assertThat(next).isCompleted();
        assertThat(reportedFailures).singleElement().asString().contains("a snapshot was installed");
    }

    /** The old and the new leader can send appends concurrently. */
    @Test
    void ratisReceivesOneAppendAtATime() {
        List<CompletableFuture<Void>> senders = IntStream.range(0, 4)
                .mapToObj(sender -> CompletableFuture.runAsync(
                        () -> appendUnchecked(sender * 10), command -> new Thread(command).start()))
                .toList();
        senders.forEach(sender -> assertThat(sender).succeedsWithin(SOON));
        assertThat(concurrentCallCounts).containsExactly(1, 1, 1, 1);
    }

    private void appendUnchecked(int index) {
        try {
            var _ = append(index, index);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void failedAppendIsReportedToTheReplica() throws IOException {
        CompletableFuture<AppendEntriesReplyProto> failed = append(1, 2);
        assertThat(reportedFailures).isEmpty();
        IOException why = new IOException("there is a gap");
        passed.get(0).completeExceptionally(new CompletionException(why));
        assertThat(failed).isCompletedExceptionally();
        assertThat(reportedFailures).containsExactly(why);
    }

    /** An immediate rejection means a stale leader or a log that is not open yet, so the next append may succeed. */
    @Test
    void immediateRejectionIsNotReportedToTheReplica() throws IOException {
        refusal = new IOException("not open yet");
        assertThat(append(1, 2)).isCompletedExceptionally();
        refusal = null;
        assertThat(append(1, 2)).isNotDone();
        assertThat(reportedFailures).isEmpty();
    }

    @Test
    void appendsWaitUntilCommittedEntriesAreApplied() throws IOException {
        committed = 9;
        var first = append(1, 2);
        var second = append(3, 4);
        var third = append(5, 6);
        assertThat(passed).hasSize(1);
        applied = 2;
        await().atMost(SOON).until(() -> passed.size() == 2);
        assertThat(List.of(first, second, third))
                .allSatisfy(each -> assertThat(each).isNotDone());
        applied = 4;
        await().atMost(SOON).until(() -> passed.size() == 3);
    }

    /** Uncommitted entries must not block the next append, because that append may be needed to commit them. */
    @Test
    void uncommittedEntriesDoNotBlockAppends() throws IOException {
        committed = 1;
        applied = 1;
        var first = append(2, 5);
        var second = append(6, 9);
        assertThat(passed).hasSize(2);
        assertThat(List.of(first, second)).allSatisfy(each -> assertThat(each).isNotDone());
    }

    /**
     * A closed replica applies nothing, so waiting appends would wait forever. They are forwarded to Ratis, which
     * rejects them.
     */
    @Test
    void waitingAppendsAreReleasedWhenReplicaCloses() throws IOException {
        committed = 9;
        var first = append(1, 2);
        var second = append(3, 4);
        assertThat(passed).hasSize(1);
        state = LifeCycle.State.CLOSED;
        await().atMost(SOON).until(() -> passed.size() == 2);
        assertThat(List.of(first, second)).allSatisfy(each -> assertThat(each).isNotDone());
    }
}
