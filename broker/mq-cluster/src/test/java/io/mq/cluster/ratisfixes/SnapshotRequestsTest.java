package io.mq.cluster.ratisfixes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServer.Division;
import org.junit.jupiter.api.Test;

/** Tests which install-snapshot requests reach a mock Ratis server, and when. */
class SnapshotRequestsTest {

    private static final Duration SOON = Duration.ofSeconds(30);
    private static final long TERM = 2;
    private static final long CONFIGURATION_INDEX = 50;

    private final SnapshotRequests requests = new SnapshotRequests();
    private final AppendSequencer appends = new AppendSequencer(failure -> {});
    private final List<InstallSnapshotRequestProto> passed = new CopyOnWriteArrayList<>();
    private final CompletableFuture<AppendEntriesReplyProto> heartbeatReply = new CompletableFuture<>();

    private InstallSnapshotResult result = InstallSnapshotResult.IN_PROGRESS;
    private Runnable insideRatis = () -> {};
    private long configurationIndex = CONFIGURATION_INDEX;
    private long applied;
    private long committed;

    private <T> T mock(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> answer(method, arguments)));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The proxy returns the future to its caller.
    private Object answer(Method method, Object[] arguments) {
        return switch (method.getName()) {
            case "appends" -> appends;
            case "isTakingRequests" -> true;
            case "getCurrentTerm" -> TERM;
            case "getLogEntryIndex" -> configurationIndex;
            case "getLastAppliedIndex" -> applied;
            case "getLastCommittedIndex" -> committed;
            case "appendEntriesAsync" -> heartbeatReply;
            case "installSnapshot" -> {
                passed.add((InstallSnapshotRequestProto) arguments[0]);
                insideRatis.run();
                yield InstallSnapshotReplyProto.newBuilder().setResult(result).build();
            }
            default -> mock(method.getReturnType());
        };
    }

    /** Returns the request as Ratis has received it. */
    private InstallSnapshotRequestProto send(long term, long firstIndex) throws IOException {
        InstallSnapshotRequestProto.Builder request =
                InstallSnapshotRequestProto.newBuilder().setLeaderTerm(term);
        request.getNotificationBuilder().getFirstAvailableTermIndexBuilder().setIndex(firstIndex);
        request.getLastRaftConfigurationLogEntryProtoBuilder().setIndex(CONFIGURATION_INDEX);
        requests.install(mock(RaftServer.class), mock(Division.class), mock(ReplicationHooks.class), request.build());
        return passed.getLast();
    }

    private boolean adoptsConfiguration() throws IOException {
        return send(TERM, 100).hasLastRaftConfigurationLogEntryProto();
    }

    @Test
    void repeatedRequestIsRejectedWhileRatisHandlesTheFirst() throws IOException {
        insideRatis = () -> {
            FutureTask<Boolean> repeated = new FutureTask<>(this::adoptsConfiguration);
            new Thread(repeated).start();
            assertThat(repeated).failsWithin(SOON).withThrowableThat().withMessageContaining("still handling");
        };

        assertThat(adoptsConfiguration()).isTrue();
        assertThat(passed).hasSize(1);
    }

    @Test
    void configurationIsNotAdoptedWhileTheApplyThreadMayWriteOne() throws IOException {
        var _ = appends.append(
                mock(RaftServer.class), mock(Division.class), AppendEntriesRequestProto.getDefaultInstance());
        assertThatIOException().isThrownBy(this::adoptsConfiguration);
        committed = 10;
        heartbeatReply.complete(AppendEntriesReplyProto.getDefaultInstance());
        assertThatIOException().isThrownBy(this::adoptsConfiguration);
        assertThat(passed).isEmpty();

        applied = committed;

        assertThat(adoptsConfiguration()).isTrue();
    }

    @Test
    void configurationIsAdoptedAgainOnlyIfItMayHaveBeenReplaced() throws IOException {
        assertThat(adoptsConfiguration()).isTrue();
        assertThat(adoptsConfiguration()).isFalse();
        applied++;
        assertThat(adoptsConfiguration()).isTrue();
        configurationIndex = 3;
        assertThat(adoptsConfiguration()).isTrue();
    }

    @Test
    void configurationOfAFormerLeaderIsIgnored() throws IOException {
        assertThat(send(TERM - 1, 100).hasLastRaftConfigurationLogEntryProto()).isFalse();
    }

    @Test
    void firstIndexDoesNotDecreaseDuringAnInstallation() throws IOException {
        send(TERM, 100);
        result = InstallSnapshotResult.SNAPSHOT_INSTALLED;
        send(TERM + 1, 80);
        send(TERM + 1, 80);

        assertThat(passed)
                .extracting(request ->
                        request.getNotification().getFirstAvailableTermIndex().getIndex())
                .containsExactly(100L, 100L, 80L);
    }
}
