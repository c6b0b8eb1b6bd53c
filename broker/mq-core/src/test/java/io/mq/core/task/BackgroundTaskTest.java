package io.mq.core.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.error.BrokerException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackgroundTaskTest {

    private long seconds;
    private final BackgroundTask task = new BackgroundTask("stuck", () -> TimeUnit.SECONDS.toNanos(seconds));

    private void runWithBadItem() {
        task.run(() -> {
            task.attempt("bad", () -> {
                throw new IOException("damaged");
            });
            task.attempt("good", () -> {});
        });
    }

    @Test
    void itemShowsFromItsSecondFailureUntilItSucceeds() {
        runWithBadItem();
        assertThat(task.problem()).isEmpty();

        seconds += 3600;
        runWithBadItem();
        seconds += 3600;
        assertThat(task.problem()).contains("stuck: bad: damaged");

        task.succeeded("bad");
        assertThat(task.problem()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0, 62", "499, 62", "5000, 5", "1000000, 2"})
    void scanRunsLessOftenWithMorePartitions(int partitions, int expectedRuns) {
        AtomicInteger runs = new AtomicInteger();

        for (int interval = 0; interval < 62; interval++) {
            task.scan(partitions, runs::incrementAndGet);
        }

        assertThat(runs).hasValue(expectedRuns);
    }

    @Test
    void itemThatIsGoneIsForgotten() {
        runWithBadItem();
        runWithBadItem();
        seconds += 10;
        task.run(() -> {});
        task.run(() -> {});

        assertThat(task.problem()).isEmpty();
    }

    @Test
    void routineFailureShowsOnlyIfItLasts() {
        for (; seconds <= 60; seconds++) {
            assertThat(task.problem()).isEmpty();
            task.start("item", () -> CompletableFuture.failedFuture(BrokerException.notLeading("no leader")));
        }

        assertThat(task.problem()).contains("stuck: item: no leader");
    }

    @Test
    void attemptWithoutProgressShows() {
        task.start("item", CompletableFuture::new);
        seconds += 120;
        assertThat(task.problem().orElseThrow()).startsWith("stuck: item: an attempt has not finished for 120 s");

        task.progressed();
        assertThat(task.problem()).isEmpty();
    }

    /** Returns the warnings that the task logs during the steps. */
    private static List<String> warningsOf(Runnable steps) {
        List<String> warnings = new ArrayList<>();
        Thread thread = Thread.currentThread();
        Logger logger = Logger.getLogger(BackgroundTask.class.getName());
        Level level = logger.getLevel();
        logger.setLevel(Level.WARNING);
        logger.setFilter(entry -> {
            if (thread.equals(Thread.currentThread())) {
                warnings.add(entry.getMessage());
            }
            return false;
        });
        try {
            steps.run();
        } finally {
            logger.setFilter(null);
            logger.setLevel(level);
        }
        return warnings;
    }

    @Test
    void repeatedFailureIsLoggedOnceAMinute() {
        List<String> warnings = warningsOf(() -> {
            for (; seconds < 180; seconds++) {
                runWithBadItem();
            }
        });

        assertThat(warnings).hasSize(3);
    }

    @Test
    void differentFailureIsLoggedImmediately() {
        List<String> warnings = warningsOf(() -> {
            task.failed("item", new IOException("damaged"));
            task.failed("item", new IllegalArgumentException());
        });

        assertThat(warnings).containsExactly("stuck: item: damaged", "stuck: item: java.lang.IllegalArgumentException");
    }

    @Test
    void alternatingFailuresDoNotFloodTheLog() {
        List<String> warnings = warningsOf(() -> {
            for (; seconds < 180; seconds++) {
                task.failed("a", new IOException("damaged at " + seconds));
                task.failed("b", new IllegalArgumentException());
            }
        });

        assertThat(warnings).hasSize(6);
    }

    private void runWithSkip(long position) {
        task.run(() -> task.attempt("item", () -> task.skipped("item", position, Duration.ofSeconds(100), "waits")));
    }

    @Test
    void repeatedSkipShowsAfterItsWaitUntilARunGoesWithoutIt() {
        List<String> warnings = warningsOf(() -> {
            for (; seconds < 150; seconds++) {
                runWithSkip(7);
                assertThat(task.problem().isPresent()).isEqualTo(seconds >= 100);
            }
        });
        assertThat(warnings).containsExactly("stuck: item: waits");
        seconds += 3600;
        assertThat(task.problem()).contains("stuck: item: waits");

        task.run(() -> {});
        assertThat(task.problem()).isEmpty();
        runWithSkip(7);
        assertThat(task.problem()).isEmpty();
    }

    @Test
    void itemThatAdvancesBetweenSkipsNeverShows() {
        for (; seconds < 1000; seconds++) {
            runWithSkip(seconds / 99);
            assertThat(task.problem()).isEmpty();
        }
    }

    @Test
    void failedRunDoesNotRestartTheWait() {
        runWithSkip(7);
        task.run(() -> {
            throw BrokerException.notLeading("no leader");
        });
        seconds += 100;
        runWithSkip(7);
        assertThat(task.problem()).isPresent();
    }

    @Test
    void skipsAreBoundedAndHideNoFailure() {
        for (int item = 0; item < 5000; item++) {
            task.skipped(item, 0, Duration.ZERO, "waits");
        }
        assertThat(task.problem()).contains("stuck: 0: waits (and 999 more)");

        task.blocked("bad", "damaged");
        task.blocked("bad", "damaged");
        assertThat(task.problem()).contains("stuck: bad: damaged");
    }
}
