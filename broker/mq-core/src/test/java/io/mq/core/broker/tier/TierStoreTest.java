package io.mq.core.broker.tier;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.objectstore.MemoryObjectStore;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class TierStoreTest {

    @Test
    void hangingCallIsAProblemUntilItReturns() throws IOException {
        MemoryObjectStore objects = new MemoryObjectStore();
        AtomicLong nanos = new AtomicLong();
        TierStore store = new TierStore(objects, () -> 1, nanos::get);
        objects.hook = (method, key) -> {
            store.requireResponsive();
            nanos.set(Duration.ofMinutes(6).toNanos());
            assertThatThrownBy(store::requireResponsive).hasMessageContaining("over 5 minutes");
        };

        store.list(segment -> {});

        store.requireResponsive();
    }
}
