package io.mq.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class StopDeadlineTest {

    @Test
    void processExitsEvenIfNobodyReadsItsLog() throws Exception {
        Process process = ChildJvm.start(BlockedShutdown.class, List.of());
        try {
            assertThat(process.waitFor(1, TimeUnit.MINUTES)).as("exited").isTrue();
            assertThat(process.exitValue()).isEqualTo(StartupFailedException.INTERNAL);
            assertThat(process.inputReader().lines()).contains(BlockedShutdown.LOG_LINE);
        } finally {
            process.destroyForcibly();
        }
    }

    /** Begins a shutdown, and then blocks because the pipe of standard error is full. */
    static final class BlockedShutdown {

        static final String LOG_LINE = "stopping";

        private BlockedShutdown() {}

        public static void main(String[] arguments) {
            StopSignal.startDeadline();
            while (true) {
                System.err.println(LOG_LINE);
            }
        }
    }
}
