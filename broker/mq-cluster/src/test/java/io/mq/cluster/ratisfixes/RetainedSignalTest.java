package io.mq.cluster.ratisfixes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RetainedSignalTest {

    @Test
    void signalsBeforeAWaitEndOnlyThatWait() throws InterruptedException {
        RetainedSignal signal = new RetainedSignal("test");
        signal.signal();
        signal.signal();

        assertThat(signal.await(1, TimeUnit.MILLISECONDS)).isTrue();
        assertThat(signal.await(1, TimeUnit.MILLISECONDS)).isFalse();
    }
}
