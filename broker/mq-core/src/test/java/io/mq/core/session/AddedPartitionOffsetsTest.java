package io.mq.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.message.topic.TopicConfig;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Without an offset, a Kafka consumer would skip the first messages of an added partition. */
class AddedPartitionOffsetsTest extends SessionFixture {

    private List<String> offsets(String group) {
        return fixture.broker().groups().kafka().offsets(group).stream()
                .map(offset -> offset.partition().partition() + "@" + offset.offset())
                .toList();
    }

    @Test
    void logGroupGetsAnOffsetOnlyInTheAddedPartitions() {
        admin.topics().create("grown", 2, TopicConfig.DEFAULTS).join();
        fixture.publish("grown", 0, "m");
        admin.groups().commit("reader", "grown", 0, 1, "").join();
        admin.groups().commit("other", "news", 0, 0, "").join();

        admin.topics().alter("grown", 4, TopicConfig.DEFAULTS).join();

        assertThat(offsets("reader")).containsExactlyInAnyOrder("0@1", "2@0", "3@0");
        assertThat(offsets("other")).containsExactly("0@0");
    }
}
