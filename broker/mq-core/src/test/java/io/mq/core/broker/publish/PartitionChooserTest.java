package io.mq.core.broker.publish;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.ShardDataFixture;
import io.mq.core.broker.shard.Shards;
import io.mq.core.checkpoint.InMemoryCheckpointStore;
import io.mq.core.cluster.KnownLeadership;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.message.topic.DeduplicationId;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PartitionChooserTest {

    private static final Topic TOPIC =
            new Topic(1, "orders", 3, TopicConfig.DEFAULTS, ShardDataFixture.SEGMENT_BYTES, ShardDataFixture.NOW, 3);

    private final ShardDataFixture fixture = ShardDataFixture.open(new SimulatedDisk(), new InMemoryCheckpointStore());
    private final List<KnownLeadership> leaders =
            Stream.generate(KnownLeadership::new).limit(3).toList();
    private final Shards shards = new Shards(
            IntStream.range(0, 3)
                    .mapToObj(shard -> new Shard(shard, fixture.data(), leaders.get(shard)))
                    .toList(),
            true);
    private final PartitionChooser chooser = new PartitionChooser(shards.availability());

    @AfterEach
    void close() throws IOException {
        fixture.close();
    }

    @Test
    void spreadsEvenlyOverThePartitionsWithALeader() {
        electLeaderOf(0);
        electLeaderOf(2);
        assertThat(chooseWithoutKey()).containsExactly(0, 2, 0, 2);
        electLeaderOf(1);
        assertThat(chooseWithoutKey()).containsExactly(0, 1, 2, 0);
    }

    @Test
    void usesAllPartitionsIfNoneHasALeader() {
        assertThat(chooseWithoutKey()).containsExactly(0, 1, 2, 0);
        assertThat(shards.availability().avoided()).isEmpty();
    }

    @Test
    void keyAndDeduplicationIdKeepTheirPartition() {
        Optional<ByteBuffer> key = Optional.of(ByteBuffer.allocate(1));
        int bound = chooser.choose(TOPIC, key, Optional.empty());
        electLeaderOf((bound + 1) % 3);

        assertThat(chooser.choose(TOPIC, key, Optional.empty())).isEqualTo(bound);
        assertThat(chooser.choose(TOPIC, Optional.empty(), Optional.of(new DeduplicationId(bound, 0))))
                .isEqualTo(bound);
    }

    private void electLeaderOf(int partition) {
        leaders.get(TOPIC.shardOf(partition)).update(true, Optional.empty());
    }

    private List<Integer> chooseWithoutKey() {
        return Stream.generate(() -> chooser.choose(TOPIC, Optional.empty(), Optional.empty()))
                .limit(4)
                .toList();
    }
}
