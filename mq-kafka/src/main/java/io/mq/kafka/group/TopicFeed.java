package io.mq.kafka.group;

import io.mq.core.message.topic.Topic;
import io.mq.kafka.metadata.TopicIds;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RemoveTopicRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.image.TopicImage;

/**
 * Keeps the coordinators' image of the topics up to date, from which they assign partitions in the consumer protocol.
 * Confined to the coordinators' maintenance thread.
 */
final class TopicFeed {

    private List<Topic> known = List.of();
    private MetadataImage image = MetadataImage.EMPTY;

    /** Must never fall for a coordinator, so {@link MembershipLog} replays stored versions as 0. */
    private long version;

    /** Gives a new coordinator the current image. */
    void introduce(GroupCoordinator coordinator) {
        coordinator.onMetadataUpdate(new MetadataDelta.Builder().setImage(image).build(), image);
    }

    void update(List<Topic> topics, List<GroupCoordinator> coordinators) {
        if (topics.equals(known)) {
            return;
        }
        MetadataDelta delta = new MetadataDelta.Builder().setImage(image).build();
        Set<Uuid> ids = topics.stream().map(TopicIds::of).collect(Collectors.toSet());
        image.topics().topicsById().keySet().stream()
                .filter(id -> !ids.contains(id))
                .forEach(id -> delta.replay(new RemoveTopicRecord().setTopicId(id)));
        topics.forEach(topic -> addMissing(topic, delta));
        known = topics;
        image = delta.apply(new MetadataProvenance(++version, 0, 0, true));
        coordinators.forEach(coordinator -> coordinator.onMetadataUpdate(delta, image));
    }

    private void addMissing(Topic topic, MetadataDelta delta) {
        Uuid id = TopicIds.of(topic);
        TopicImage present = image.topics().getTopic(id);
        if (present == null) {
            delta.replay(new TopicRecord().setName(topic.name()).setTopicId(id));
        }
        for (int i = present == null ? 0 : present.partitions().size(); i < topic.partitions(); i++) {
            delta.replay(new PartitionRecord().setTopicId(id).setPartitionId(i));
        }
    }
}
