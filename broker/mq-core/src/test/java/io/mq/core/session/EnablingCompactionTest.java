package io.mq.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.error.Reason;
import io.mq.core.message.topic.CleanupPolicy;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import org.junit.jupiter.api.Test;

class EnablingCompactionTest extends SessionFixture {

    @Test
    void onlyTheChangeThatEnablesCompactionNeedsDelete() {
        TopicConfig compact = TopicConfig.DEFAULTS.with(TopicSetting.CLEANUP_POLICY, CleanupPolicy.COMPACT);
        Session kim = user("kim");
        allow("kim", "alter topic:news");

        assertThat(assertRefused(Reason.PERMISSION_DENIED, () -> kim.topics().alter("news", 0, compact)))
                .hasMessageContaining("enable compaction, which needs 'delete'");
        admin.topics().alter("news", 0, compact).join();

        assertThat(kim.topics().alter("news", 0, compact).join().config().isCompacted())
                .isTrue();
    }
}
