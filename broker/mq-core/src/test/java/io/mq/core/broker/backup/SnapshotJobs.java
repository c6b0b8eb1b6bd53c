package io.mq.core.broker.backup;

import static org.awaitility.Awaitility.await;

import io.mq.core.backup.SnapshotJob;
import java.time.Duration;

/** Waits for snapshot jobs in tests. */
public final class SnapshotJobs {

    private SnapshotJobs() {}

    public static SnapshotJob finished(Snapshots snapshots, SnapshotJob started) {
        return await().atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(5))
                .until(
                        () -> snapshots.job(started.id()),
                        job -> job.state() == SnapshotJob.State.SUCCEEDED
                                || job.error().isPresent());
    }
}
