package io.mq.server.boot;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PoolSizesTest {

    @Test
    void poolsFollowCoresAsFarAsHeapAllows() {
        assertSizes(1, 243, "1", "2");
        assertSizes(8, 4096, "8", "7");
        assertSizes(64, 243, "4", "3");
        assertSizes(256, 30_000, "32", "31");
    }

    private static void assertSizes(int cores, long heapMib, String netty, String commonPool) {
        assertThat(PoolSizes.properties(cores, heapMib << 20))
                .containsEntry("io.netty.availableProcessors", netty)
                .containsEntry("org.apache.ratis.thirdparty.io.netty.availableProcessors", netty)
                .containsEntry("java.util.concurrent.ForkJoinPool.common.parallelism", commonPool);
    }
}
