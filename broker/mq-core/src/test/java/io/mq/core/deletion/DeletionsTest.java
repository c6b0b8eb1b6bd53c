package io.mq.core.deletion;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DeletionsTest {

    private static final Deletion REQUESTED = Deletion.of(DeletionReason.REQUEST, "a group");

    private final Deletions deletions = new Deletions(topic -> true, () -> 0);

    @Test
    void retentionHoldStopsRulesButNotRequests() throws IOException {
        assertThat(deletions.trySubmit(Deletion.of(DeletionReason.IDLE, "a group"), () -> fail("deleted")))
                .isCompletedWithValue(false);
        assertThat(deletions.tryRun(REQUESTED, () -> {})).isTrue();
    }

    @Test
    void storeHoldStopsEvenRequestsButOnlyInTheStore() throws IOException {
        deletions.holdStoreWhile(() -> Optional.of("another writer"));

        assertThat(deletions.tryRun(Deletion.inStore(DeletionReason.REQUEST, "an object"), () -> fail("deleted")))
                .isFalse();
        assertThat(deletions.findHold(REQUESTED)).isEmpty();
    }

    @Test
    void onlyCompletedDeletionsAreCounted() {
        assertThat(deletions.trySubmit(REQUESTED, () -> failedFuture(new IOException())))
                .isCompletedExceptionally();
        deletions
                .trySubmitPartial(REQUESTED, () -> completedFuture(Optional.empty()))
                .join();
        deletions.submitRequested("a group", () -> completedFuture(1)).join();

        assertThat(deletions.count(DeletionReason.REQUEST)).isOne();
    }
}
