package io.mq.client.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ThreadPoolExecutor;
import org.junit.jupiter.api.Test;

class GrowingPoolTest {

    @Test
    void callerStartsNoThreadAndBypassesTheStarterOnlyOnceThatIsEmpty() {
        ThreadPoolExecutor threads = new ThreadPools(null).upTo(1, "test");
        threads.allowCoreThreadTimeOut(false);
        Queue<Runnable> starter = new ArrayDeque<>();
        GrowingPool pool = new GrowingPool(threads, starter::add);

        pool.execute(() -> {});
        pool.execute(() -> {});
        assertThat(threads.getPoolSize()).isZero();

        starter.remove().run();
        pool.execute(() -> {});
        assertThat(starter).hasSize(2);

        starter.remove().run();
        starter.remove().run();
        pool.execute(() -> {});
        assertThat(starter).isEmpty();
        threads.shutdown();
    }
}
