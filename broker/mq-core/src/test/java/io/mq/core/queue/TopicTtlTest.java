package io.mq.core.queue;

import static io.mq.batch.Records.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.command.FeatureLevels;
import io.mq.core.message.DeliveryState;
import io.mq.core.message.topic.Expiry;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import io.mq.core.queue.admin.RedriveRequest;
import io.mq.core.queue.settle.Settlement.Action;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests that a topic's current TTL also applies to the messages that a queue has already read. */
class TopicTtlTest extends QueueFixture {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration HOUR = Duration.ofHours(1);

    private void setTtl(Duration ttl) {
        fixture.broker()
                .topics()
                .alter(TOPIC, 0, TopicConfig.DEFAULTS.with(TopicSetting.TTL, ttl))
                .join();
    }

    private void readAhead() {
        settle(receive(10), Action.RELEASE);
    }

    @Test
    void raisedTtlSavesMessagesUntilTheirOwnTtlEnds() throws IOException {
        setTtl(MINUTE);
        publish(record("plain"), Expiry.withTtl(record("own"), Duration.ofMinutes(10)));
        readAhead();

        setTtl(HOUR);
        fixture.passTime(Duration.ofMinutes(20));

        awaitCount(DeliveryState.EXPIRED, 1);
        assertThat(explain(0).state()).isEqualTo(DeliveryState.READY);
        fixture.restart();
        fixture.passTime(HOUR);
        awaitCount(DeliveryState.EXPIRED, 2);
    }

    @Test
    void newTtlExpiresMessagesButNoRedrivenOne() throws IOException {
        publish(record("redriven"), record("waiting"));
        settle(receive(1), Action.REJECT);
        redrive(RedriveRequest.Action.START);
        readAhead();
        fixture.restart();

        setTtl(MINUTE);
        fixture.passTime(HOUR);

        awaitCount(DeliveryState.EXPIRED, 1);
        assertThat(texts(receive(10))).containsExactly("redriven");
    }

    @Test
    void messagesThatLevel10HasReadFollowTheTtlAfterTheUpgrade() throws IOException {
        fixture.restartAtLevel(FeatureLevels.RELEASE_0_6);
        setTtl(MINUTE);
        publish(record("redriven"), record("waiting"));
        settle(receive(1), Action.REJECT);
        redrive(RedriveRequest.Action.START);
        readAhead();

        fixture.broker().cluster().upgrade().join();
        setTtl(HOUR);
        fixture.restart();
        fixture.passTime(Duration.ofMinutes(20));

        readAhead();
        assertThat(statistics().count(DeliveryState.EXPIRED)).isZero();
        fixture.passTime(HOUR);
        assertThat(texts(receive(10))).containsExactly("redriven");
    }
}
