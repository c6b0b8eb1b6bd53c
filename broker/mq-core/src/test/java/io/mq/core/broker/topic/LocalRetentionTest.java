package io.mq.core.broker.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.broker.BrokerFixture;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import io.mq.core.objectstore.MemoryObjectStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalRetentionTest {

    private static final TopicConfig TIERED = TopicConfig.DEFAULTS.withLocalRetention(Duration.ZERO);
    private static final TopicConfig REMOVAL = TopicConfig.DEFAULTS.withLocalRetention(TopicConfig.FOREVER);

    @TempDir
    private Path root;

    @Test
    void settingAndItsRemovalSurviveRestarts() throws IOException {
        try (BrokerFixture fixture = new BrokerFixture(root).withObjectStore(new MemoryObjectStore())) {
            fixture.start().topics().create("t", 1, TIERED).join();
            assertThat(fixture.restart().topics().describe("t").topic().config())
                    .isEqualTo(TIERED);

            fixture.broker().topics().alter("t", 0, REMOVAL).join();
            assertThat(fixture.restart().topics().describe("t").topic().config())
                    .isEqualTo(TopicConfig.DEFAULTS);
        }
    }

    @Test
    void changeOfOtherSettingsKeepsIt() {
        TopicConfig change = TopicConfig.DEFAULTS
                .with(TopicSetting.TTL, Duration.ofHours(1))
                .with(TopicSetting.KEEP_UNSETTLED, true);

        assertThat(TIERED.with(change).localRetention()).contains(Duration.ZERO);
    }

    @Test
    void withoutAStoreItCanOnlyBeRemoved() throws IOException {
        try (BrokerFixture fixture = new BrokerFixture(root)) {
            Topics topics = fixture.start().topics();
            assertThat(topics.create("t", 1, REMOVAL).join().topic().config()).isEqualTo(TopicConfig.DEFAULTS);
            assertThat(topics.alter("t", 0, REMOVAL).join().config()).isEqualTo(TopicConfig.DEFAULTS);

            assertThatThrownBy(() -> topics.create("u", 1, TIERED).join()).hasMessageContaining("mq.store.url");
            assertThatThrownBy(() -> topics.alter("t", 0, TIERED).join())
                    .isInstanceOfSatisfying(
                            BrokerException.class, e -> assertThat(e.reason()).isEqualTo(Reason.STORE_NOT_CONFIGURED));
        }
    }
}
