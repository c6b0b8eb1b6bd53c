package io.mq.core.state.topic;

import static io.mq.core.state.table.ColumnType.BYTES;
import static io.mq.core.state.table.ColumnType.INT;

import io.mq.core.message.topic.Placement;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.part.StatePart;
import io.mq.core.state.table.Rows;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import io.mq.core.state.table.StoredRow;
import java.util.List;

/** Stores the placement of each multi-shard topic, that is, which shard holds each partition. */
public final class Placements implements StatePart {

    public static final StateTable<Integer, Placement> BY_TOPIC = StateTable.<Integer, Placement>named(
                    "topic_placement")
            .key("topic_id", INT, id -> id)
            .value("parts", BYTES, Placement::toBytes)
            .readAs(StoredRow::nextInt, row -> Placement.fromBytes(row.nextBytes()));

    private final Rows<Integer, Placement> byTopic = new Rows<>(BY_TOPIC);

    @Override
    public List<Rows<?, ?>> tables() {
        return List.of(byTopic);
    }

    @Override
    public void addPartitions(Topic topic, int firstPartition) {
        if (topic.shards() > 1) {
            byTopic.put(topic.id(), topic.placement());
        }
    }

    @Override
    public void removeTopic(Topic topic) {
        byTopic.remove(topic.id());
    }

    /** The topics of 0.2.0 have no row. The next checkpoint stores their default placement. */
    @Override
    public void load(StateImage image) {
        byTopic.load(image);
        image.rows(Catalog.TOPICS).values().stream()
                .filter(topic -> byTopic.find(topic.id()).isEmpty())
                .forEach(topic -> addPartitions(topic, 0));
    }
}
