package io.mq.cluster.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ElectionTimeoutTest {

    @Test
    void waitsGrowWithTheTimeoutButNeverShrink() {
        Duration wait = Duration.ofSeconds(1);
        assertThat(new ElectionTimeout(Duration.ofSeconds(3)).extend(wait)).hasSeconds(6);
        assertThat(ElectionTimeout.DEFAULT.extend(wait)).isEqualTo(wait);
        assertThat(new ElectionTimeout(Duration.ofMillis(100)).extend(wait)).isEqualTo(wait);
    }
}
