package io.mq.cluster.ratisfixes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.Uninterruptibles;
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

    @Test
    void stoppingTimersWaitsForARunningTask() throws InterruptedException {
        Timer busy = new Timer(true);
        Timer cancelled = new Timer(true);
        cancelled.cancel();
        CountDownLatch started = new CountDownLatch(1);
        AtomicBoolean hasEnded = new AtomicBoolean();
        TimerTask slow = new TimerTask() {
            @Override
            public void run() {
                started.countDown();
                Uninterruptibles.sleepUninterruptibly(200, TimeUnit.MILLISECONDS);
                hasEnded.set(true);
            }
        };
        busy.schedule(slow, 0);
        started.await();

        RatisGlobals.stop(List.of(cancelled, busy));

        assertThat(hasEnded).isTrue();
    }
}
