package io.mq.bench.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CleanupStackTest {

    private final List<String> closed = new ArrayList<>();
    private final CleanupStack cleanup = new CleanupStack();

    @Test
    void releaseClosesInReverseOrderAndOnce() throws IOException {
        cleanup.register(() -> named("directory"));
        cleanup.register(() -> named("broker"));

        cleanup.release();
        cleanup.release();

        assertThat(closed).containsExactly("broker", "directory");
    }

    @Test
    void acceptsNewResourcesAfterRelease() throws IOException {
        cleanup.release();
        cleanup.register(() -> named("next"));
        cleanup.close();

        assertThat(closed).containsExactly("next");
    }

    @Test
    void rejectsNewResourcesAfterClose() throws IOException {
        cleanup.close();

        assertThatIOException().isThrownBy(() -> cleanup.register(() -> named("late")));
        assertThat(closed).isEmpty();
    }

    @Test
    void closesRemainingResourcesAfterAFailure() throws IOException {
        cleanup.register(() -> named("directory"));
        cleanup.register(() -> () -> {
            throw new IOException("stuck");
        });

        assertThatIOException().isThrownBy(cleanup::release).withMessage("stuck");
        assertThat(closed).containsExactly("directory");
    }

    private Closeable named(String name) {
        return () -> closed.add(name);
    }
}
