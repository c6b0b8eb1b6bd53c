package io.mq.cluster.ratisfixes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.Executor;
import org.apache.ratis.thirdparty.io.grpc.internal.GrpcUtil;
import org.apache.ratis.thirdparty.io.grpc.internal.SharedResourceHolder;
import org.apache.ratis.util.ExitUtils;
import org.apache.ratis.util.TimeoutExecutor;
import org.junit.jupiter.api.Test;

class RatisGlobalsTest {

    @Test
    void ratisNeitherExitsNorHandlesUncaughtExceptions() {
        RatisGlobals.initialize();

        assertThatThrownBy(() -> ExitUtils.terminate(1, "port in use", null))
                .isInstanceOf(ExitUtils.ExitException.class);
        assertThat(String.valueOf(Thread.getDefaultUncaughtExceptionHandler())).doesNotContain("ExitUtils");
    }

    @Test
    void sharedThreadsAreFoundInThisVersionOfRatis() throws ReflectiveOperationException {
        assertThat(RatisGlobals.timers()).hasSize(TimeoutExecutor.MAXIMUM_POOL_SIZE);

        Executor pool = SharedResourceHolder.get(GrpcUtil.SHARED_CHANNEL_EXECUTOR);
        assertThat(RatisGlobals.sharedPools()).anyMatch(pool::equals);
        SharedResourceHolder.release(GrpcUtil.SHARED_CHANNEL_EXECUTOR, pool);
    }
}
