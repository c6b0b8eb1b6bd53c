package io.mq.core.state.topic;

import static io.mq.core.state.table.ColumnType.BYTES;
import static io.mq.core.state.table.ColumnType.INT;

import io.mq.core.command.FeatureLevels;
import io.mq.core.message.topic.Placement;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.part.CommandHandlers;
import io.mq.core.state.part.FeatureLevel;
import io.mq.core.state.part.StatePart;
import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import io.mq.core.state.table.StoredRow;
import io.mq.core.state.table.TableChanges;
import java.util.HashMap;
import java.util.Map;

/**
 * Tracks the placement of each multi-shard topic, that is, which shard holds each partition. Placements are saved in
 * checkpoints only after the shard reaches {@link FeatureLevels#SCALE_OUT}, because older versions of mq cannot read
 * this checkpoint table.
 */
public final class Placements implements StatePart {

    public static final StateTable<Integer, Placement> BY_TOPIC = StateTable.<Integer, Placement>named(
                    "topic_placement", 6, 10)
            .key("topic_id", INT, id -> id)
            .value("parts", BYTES, Placement::toBytes)
            .readAs(StoredRow::nextInt, row -> Placement.fromBytes(row.nextBytes()));

    private final FeatureLevel level;
    private final Map<Integer, Placement> unsaved = new HashMap<>();
    private final TableChanges<Integer, Placement> changes = new TableChanges<>();

    public Placements(FeatureLevel level) {
        this.level = level;
    }

    private boolean isCheckpointed() {
        return level.level() >= FeatureLevels.SCALE_OUT;
    }

    @Override
    public void addHandlers(CommandHandlers handlers) {
        // Placements have no commands of their own. They change together with their topics.
    }

    @Override
    public void addPartitions(Topic topic, int firstPartition) {
        if (topic.shards() > 1) {
            unsaved.put(topic.id(), topic.placement());
        }
    }

    @Override
    public void removeTopic(Topic topic) {
        unsaved.remove(topic.id());
        if (topic.shards() > 1 && isCheckpointed()) {
            changes.remove(topic.id());
        }
    }

    @Override
    public void load(StateImage image) {
        image.rows(Catalog.TOPICS).values().forEach(topic -> addPartitions(topic, 0));
        unsaved.keySet().removeAll(image.rows(BY_TOPIC).keySet());
    }

    @Override
    public void takeChanges(StateDelta.Builder delta) {
        if (isCheckpointed()) {
            unsaved.forEach(changes::put);
            unsaved.clear();
        }
        delta.add(BY_TOPIC, changes.take());
    }

    @Override
    public void clear() {
        unsaved.clear();
    }
}
