package io.mq.core.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DirectSupportTest {

    private int probes;

    private DirectSupport failingFirst(int failures) {
        return new DirectSupport(file -> {
            if (++probes <= failures) {
                throw new IOException("Mount point not found");
            }
            return true;
        });
    }

    private static List<Boolean> ask(DirectSupport support, int times) {
        return Stream.generate(() -> support.isSupported("device", Path.of("segment")))
                .limit(times)
                .toList();
    }

    @Test
    void failedProbeIsRepeatedAndItsResultIsKept() {
        assertThat(ask(failingFirst(1), 4)).containsExactly(false, true, true, true);
        assertThat(probes).isEqualTo(2);
    }

    @Test
    void probeThatAlwaysFailsIsRepeatedEverMoreRarely() {
        assertThat(ask(failingFirst(Integer.MAX_VALUE), 1_000)).containsOnly(false);
        assertThat(probes).isEqualTo(10);
    }
}
