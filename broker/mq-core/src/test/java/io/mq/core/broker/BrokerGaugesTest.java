package io.mq.core.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.broker.group.SeekRequest;
import io.mq.core.delivery.StartPosition;
import io.mq.core.message.group.GroupChange;
import io.mq.core.message.group.GroupRecord;
import io.mq.core.overview.GroupSample;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalInt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class BrokerGaugesTest {
    @TempDir
    private Path root;

    private BrokerFixture fixture;
    private Broker broker;

    @BeforeEach
    void start() {
        fixture = new BrokerFixture(root);
        broker = fixture.start();
        fixture.create("t", 3);
    }

    @AfterEach
    void stop() throws IOException {
        fixture.close();
    }

    private GroupSample sampled() {
        return broker.sampler().ofGroup("g").join().orElseThrow();
    }

    @ParameterizedTest
    @EnumSource(GroupRecord.Kind.class)
    void timeLagIsAgeOfOldestUnconsumedMessage(GroupRecord.Kind kind) {
        broker.groups()
                .configurer()
                .alter("g", new GroupChange().kind(kind).build())
                .join();
        for (int i = 0; i < 3; i++) {
            fixture.publish("t", 1, "m");
            fixture.passTime(Duration.ofMinutes(1));
        }

        for (int offset = 0; offset <= 3; offset++) {
            broker.groups()
                    .seek(new SeekRequest("g", "t", OptionalInt.of(1), new StartPosition.AtOffset(offset), false, true))
                    .join();

            assertThat(sampled().lag().messages()).isEqualTo(3 - offset);
            assertThat(sampled().lag().seconds()).isEqualTo(60.0 * (3 - offset));
        }
    }
}
