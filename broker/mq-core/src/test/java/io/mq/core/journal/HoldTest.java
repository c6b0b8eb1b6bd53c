package io.mq.core.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.command.group.DeleteGroupCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HoldTest {
    private static final long COMMIT_NANOS = 1_000_000;

    private long nanos;
    private final WorkQueue queue = new WorkQueue(1000, 1000, () -> nanos);
    private final List<Long> timeouts = new ArrayList<>();

    /** Adds a hold for a command that arrives only once the journal has waited for it. */
    private void holdForCommand(long delayNanos) {
        queue.holdUntil(new CompletableFuture<Void>() {
            @Override
            public Void get(long timeout, TimeUnit unit) {
                timeouts.add(unit.toNanos(timeout));
                nanos += delayNanos;
                submit();
                return null;
            }
        });
    }

    private void submit() {
        var _ = queue.submit(new DeleteGroupCommand("g"), 10);
    }

    private int pollCommands() {
        return queue.pollInto(new GroupCommit(1000, 1000)).size();
    }

    @ParameterizedTest
    @CsvSource({"400000, 200000", "1000000, 500000", "60000000000, 2000000"})
    void groupCommitWaitsForHalfOfTheLastCommitUpToALimit(long commitNanos, long timeoutNanos) {
        queue.committedIn(commitNanos);
        holdForCommand(1);
        submit();

        assertThat(pollCommands()).isEqualTo(2);
        assertThat(timeouts).containsExactly(timeoutNanos);
    }

    @Test
    void fastDiskIsNotHeld() {
        queue.committedIn(399_999);
        holdForCommand(1);

        assertThat(queue.peek()).isNull();
    }

    @Test
    void holdsOfAGroupCommitShareOneTimeout() {
        queue.committedIn(COMMIT_NANOS);
        holdForCommand(300_000);
        holdForCommand(200_000);
        holdForCommand(1);

        assertThat(pollCommands()).isEqualTo(2);
        assertThat(timeouts).containsExactly(500_000L, 200_000L);
        assertThat(queue.peek()).isNull();
    }

    @Test
    void holdThatFailsOrNeverEndsLetsTheCommandsPass() {
        queue.committedIn(COMMIT_NANOS);
        queue.holdUntil(CompletableFuture.failedFuture(new IllegalStateException()));
        queue.holdUntil(new CompletableFuture<>());
        submit();

        assertThat(pollCommands()).isOne();
    }

    @Test
    void heldCommandDoesNotOvertakeAView() {
        queue.committedIn(COMMIT_NANOS);
        holdForCommand(1);
        var _ = queue.view(position -> position);

        assertThat(pollCommands()).isZero();
        assertThat(queue.poll()).isInstanceOf(View.class);
        assertThat(pollCommands()).isOne();
    }

    @Test
    void stalledJournalKeepsALimitedNumberOfHoldsAndTakesNewOnesAfterwards() {
        queue.committedIn(1_000_000);
        addTooManyHolds();
        queue.pollInto(new GroupCommit(1000, 1000));
        addTooManyHolds();

        assertThat(Stream.generate(queue::poll).takeWhile(Objects::nonNull)).hasSize(WorkQueue.HOLDS_MAX);
    }

    private void addTooManyHolds() {
        for (int i = 0; i < 2 * WorkQueue.HOLDS_MAX; i++) {
            queue.holdUntil(CompletableFuture.completedFuture(null));
        }
    }
}
