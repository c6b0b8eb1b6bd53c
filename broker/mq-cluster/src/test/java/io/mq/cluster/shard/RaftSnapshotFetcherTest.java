package io.mq.cluster.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.cluster.peer.Peers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RaftSnapshotFetcherTest {

    private static final String ALONE = "no other node is there";

    private final RaftSnapshotFetcher fetcher =
            new RaftSnapshotFetcher(RaftSnapshotFetcherTest::unconnected, "0", null, null, 1, System::nanoTime);

    private static Peers unconnected() {
        throw new IllegalStateException(ALONE);
    }

    @Test
    void fetchIsPendingFromQueuingUntilFailure() {
        List<Runnable> waiting = new ArrayList<>();

        var _ = fetcher.fetch("n1", null, waiting::add);
        assertThat(fetcher.isFetching()).isTrue();

        waiting.forEach(Runnable::run);
        assertThat(fetcher.isFetching()).isFalse();
        assertThat(fetcher.failed()).isOne();
    }

    @Test
    void repeatedFailureIsAProblem() {
        var _ = fetcher.fetch("n1", null, Runnable::run);
        assertThat(fetcher.problem()).isEmpty();
        var _ = fetcher.fetch("n1", null, Runnable::run);
        assertThat(fetcher.problem().orElseThrow()).endsWith(ALONE);
    }

    @Test
    void failureIsReportedAfterAPause() {
        long start = System.nanoTime();

        assertThatThrownBy(fetcher.fetch("n1", null, Runnable::run)::join).hasRootCauseMessage(ALONE);

        assertThat(Duration.ofNanos(System.nanoTime() - start))
                .isGreaterThanOrEqualTo(RaftSnapshotFetcher.PAUSE_AFTER_FAILURE);
    }
}
