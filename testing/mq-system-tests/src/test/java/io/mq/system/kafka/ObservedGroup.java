package io.mq.system.kafka;

import io.mq.system.kafka.GroupView.Progress;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Checks what one group's consumers receive from one broker, and combines it with that broker's view. Thread-safe. */
final class ObservedGroup {

    private final Map<TopicPartition, Long> read = new HashMap<>();
    private final Map<TopicPartition, Long> committed = new HashMap<>();
    private final Set<String> failures = new TreeSet<>();

    static String valueAt(TopicPartition partition, long offset) {
        return partition + "@" + offset;
    }

    /** @param floor the lowest offset that the consumer may have started at */
    synchronized void received(TopicPartition partition, long offset, String value, long floor) {
        if (offset < floor
                || offset > read(partition)
                || !valueAt(partition, offset).equals(value)) {
            report("got %s at offset %d of %s, but expected an offset from %d to %d"
                    .formatted(value, offset, partition, floor, read(partition)));
        } else {
            read.merge(partition, offset + 1, Math::max);
        }
    }

    synchronized long read(TopicPartition partition) {
        return read.getOrDefault(partition, 0L);
    }

    /** Returns the highest offset that the broker has reported as committed. */
    synchronized long committed(TopicPartition partition) {
        return committed.getOrDefault(partition, 0L);
    }

    synchronized void report(String failure) {
        failures.add(failure);
    }

    synchronized boolean hasFailed() {
        return !failures.isEmpty();
    }

    synchronized GroupView view(
            Collection<HistoryConsumer> consumers,
            Collection<MemberDescription> described,
            Map<TopicPartition, OffsetAndMetadata> offsets) {
        offsets.forEach((partition, offset) -> committed.merge(partition, offset.offset(), Math::max));
        Set<String> problems = new TreeSet<>(failures);
        Set<String> members = new TreeSet<>();
        Map<String, Set<TopicPartition>> assigned = new HashMap<>();
        for (MemberDescription each : described) {
            members.add(each.clientId()
                    + each.groupInstanceId().map(id -> " as " + id).orElse(""));
            if (assigned.put(each.clientId(), each.assignment().topicPartitions()) != null) {
                problems.add(each.clientId() + " is listed twice");
            }
        }
        Map<TopicPartition, Integer> owners = new HashMap<>();
        for (HistoryConsumer consumer : consumers) {
            HistoryConsumer.Member member = consumer.member();
            Set<TopicPartition> owned = consumer.assignment();
            Set<TopicPartition> listed = assigned.getOrDefault(member.name(), Set.of());
            if (!owned.equals(listed)
                    || !owned.stream().map(TopicPartition::topic).allMatch(member.topicNames()::contains)) {
                problems.add("%s reads %s, and is listed with %s".formatted(member, owned, listed));
            }
            owned.forEach(partition -> owners.merge(partition, 1, Integer::sum));
        }
        Map<String, Progress> partitions = new TreeMap<>();
        owners.forEach((partition, count) -> {
            long offset =
                    offsets.containsKey(partition) ? offsets.get(partition).offset() : -1;
            partitions.put(partition.toString(), new Progress(count, read(partition), offset));
        });
        return new GroupView(members, partitions, problems);
    }
}
