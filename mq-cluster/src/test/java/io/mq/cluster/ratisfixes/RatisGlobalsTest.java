package io.mq.cluster.ratisfixes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.ratis.util.ExitUtils;
import org.apache.ratis.util.TimeoutExecutor;
import org.junit.jupiter.api.Test;

class RatisGlobalsTest {

    @Test
    void ratisNeitherExitsNorHandlesUncaughtExceptions() {
        RatisGlobals.disableExit();

        assertThatThrownBy(() -> ExitUtils.terminate(1, "port in use", null))
                .isInstanceOf(ExitUtils.ExitException.class);
        assertThat(String.valueOf(Thread.getDefaultUncaughtExceptionHandler())).doesNotContain("ExitUtils");
    }

    @Test
    void timersAreFoundInThisVersionOfRatis() throws ReflectiveOperationException {
        assertThat(RatisGlobals.timers()).hasSize(TimeoutExecutor.MAXIMUM_POOL_SIZE);
    }
}
