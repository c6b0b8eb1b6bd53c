package io.mq.cluster.node;

import static io.mq.cluster.node.LocalCluster.SOON;
import static io.mq.core.error.ExpectedErrors.clusterChange;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.core.broker.Broker;
import io.mq.core.broker.shard.ShardData;
import io.mq.core.command.log.AppendCommand;
import io.mq.core.command.topic.PutTopicCommand;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class OutdatedTopicCopyTest {

    @Test
    void retentionIgnoresSettingsThatReachAShardLate(@TempDir Path directory) throws IOException {
        try (LocalCluster cluster = LocalCluster.withShards(2, "n1")) {
            cluster.set("mq.retention.interval", "100ms");
            cluster.start("n1", directory);
            Broker broker = cluster.node("n1").broker();
            TopicConfig forever = TopicConfig.DEFAULTS.with(TopicSetting.RETENTION, TopicConfig.FOREVER);
            Topic topic = await().atMost(SOON)
                    .ignoreExceptionsMatching(clusterChange())
                    .until(() -> broker.topics().create("t", 2, forever).join().topic(), created -> true);
            ShardData shard = cluster.node("n1").clusterNode().data(1);
            RecordBatch old = RecordBatch.of(List.of(new Record(Optional.empty(), ByteBuffer.allocate(1), List.of())));
            old.stampAppendTime(1);
            shard.journal()
                    .submit(new AppendCommand(topic.partition(topic.shardOf(0) == 1 ? 0 : 1), old))
                    .join();

            // Each round lets retention race with the repair of the copy.
            Topic outdated = topic.with(2, forever.with(TopicSetting.RETENTION, Duration.ofHours(1)));
            for (int round = 0; round < 4; round++) {
                shard.journal().submit(new PutTopicCommand(outdated)).join();
                await().atMost(SOON)
                        .until(() -> shard.state().catalog().require(topic.id()).config(), forever::equals);
            }

            assertThat(broker.topics().describe("t").messages()).isOne();
        }
    }
}
