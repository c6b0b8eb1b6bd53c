package io.mq.client.internal.worker;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PrefetchBufferTest {
    private final PrefetchBuffer withoutPrefetch = new PrefetchBuffer(0, 0, 1000, () -> {});

    @Test
    void drainEndsOnlyTheDemandOfEarlierPolls() {
        long drain = withoutPrefetch.requestDrain();
        withoutPrefetch.take(System.nanoTime(), PrefetchBuffer.NO_DRAIN, () -> true);
        withoutPrefetch.drained(drain);
        assertThat(withoutPrefetch.takeCredit()).isNotNull();

        withoutPrefetch.drained(withoutPrefetch.requestDrain());
        assertThat(withoutPrefetch.takeCredit()).isNull();
    }
}
