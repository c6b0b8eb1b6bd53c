package io.mq.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.mq.proto.AbsentGroup;
import io.mq.proto.TopicConfig;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class AbsentGroupsTest {

    @RegisterExtension
    final ServerFixture server = ServerFixture.with("mq.retention.interval=100ms");

    @Test
    void topicDescriptionNamesTheIdleGroupsWithABacklog() {
        server.queue()
                .createTopic(Requests.topic("t", 1)
                        .setConfig(TopicConfig.newBuilder().setDeleteSettled(true))
                        .build());
        server.queue().commitOffset(Requests.commit("t", "behind", 0, 0));
        server.publish("t", "m");
        server.queue().commitOffset(Requests.commit("t", "finished", 0, 1));

        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(server.queue()
                                .describeTopic(Requests.describeTopic("t"))
                                .getAbsentGroupsList())
                        .extracting(AbsentGroup::getConsumerGroup, AbsentGroup::getMessages, AbsentGroup::hasIdle)
                        .containsExactly(tuple("behind", 1L, true)));
    }
}
