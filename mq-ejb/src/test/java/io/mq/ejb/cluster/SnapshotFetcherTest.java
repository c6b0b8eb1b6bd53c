package io.mq.ejb.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class SnapshotFetcherTest {

    @Test
    void fetchCountsFromWhenItWaitsForItsTurnUntilItHasFailed() {
        Supplier<Peers> unconnected = () -> {
            throw new IllegalStateException("no other node is there");
        };
        SnapshotFetcher fetcher = new SnapshotFetcher(unconnected, "0", null, null, 1, System::nanoTime);
        List<Runnable> waiting = new ArrayList<>();

        var fetched = fetcher.fetch("n1", null, waiting::add);
        assertThat(fetcher.isFetching()).isTrue();

        waiting.forEach(Runnable::run);
        assertThat(fetched).isCompletedExceptionally();
        assertThat(fetcher.isFetching()).isFalse();
        assertThat(fetcher.failed()).isOne();
    }
}
