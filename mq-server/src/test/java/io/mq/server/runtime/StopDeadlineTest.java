package io.mq.server.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.error.LivenessReport;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class StopDeadlineTest {

    @Test
    void failedNodeExitsEvenIfNobodyReadsItsLog() throws Exception {
        Process process = ChildJvm.start(BlockedShutdown.class, List.of());
        try {
            assertThat(process.waitFor(1, TimeUnit.MINUTES)).as("exited").isTrue();
            assertThat(process.exitValue()).isEqualTo(StartupFailedException.INTERNAL);
            assertThat(process.inputReader().lines()).contains(BlockedShutdown.LOG_LINE);
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void nodeWithoutLivenessReportIsNotStopped() {
        AtomicBoolean isStopped = new AtomicBoolean();
        LivenessWatch.watch(() -> isStopped.set(true));
        assertThat(isStopped).isFalse();
    }

    /** Begins a shutdown by failing, and then blocks because the pipe of standard error is full. */
    static final class BlockedShutdown {

        static final String LOG_LINE = "stopping";

        private BlockedShutdown() {}

        public static void main(String[] arguments) throws InterruptedException {
            io.mq.core.error.StartupReport.calledByLauncher();
            LivenessReport.exitUnless(() -> false);
            StopSignal signal = StopSignal.install();
            signal.started(Duration.ofSeconds(5));
            signal.await();
            assertThatThrownBy(signal::requireNoFailure).hasMessageContaining("the journal has failed");
            while (true) {
                System.err.println(LOG_LINE);
            }
        }
    }
}
