package io.mq.core.overview;

import io.mq.core.message.DeliveryState;
import io.mq.core.message.group.DeliveryLimits;
import io.mq.core.message.group.GroupRecord;
import io.mq.core.queue.admin.QueueStatistics;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The statistics of one consumer group in a {@link Sample}. */
public record GroupSample(
        String name,
        GroupRecord.Kind kind,
        NodeReport.Presence presence,
        List<Partition> partitions,
        List<QueueStatistics> queues,
        DeliveryLimits limits) {

    public enum State {
        /** The group has at least one {@link Stall}. */
        STALLED,
        /** The group has at least one reported problem. */
        STUCK,
        /** The group has members or leased messages, or has made progress recently. */
        ACTIVE,
        /** The group has lag but no active consumers. */
        WAITING,
        IDLE;

        /** Returns the value for the API, where a stalled group is stuck, because generated clients reject new values. */
        public State reported() {
            return this == STALLED ? STUCK : this;
        }

        public boolean matches(State wanted) {
            return this == wanted || reported() == wanted;
        }
    }

    /** @param before a reading from up to a minute ago, used to compute the trend */
    public record Partition(Gauges.PartitionReading now, Gauges.PartitionReading before, double consumedPerSecond) {
        public Lag.Trend trend() {
            return now.lag().trendSince(before.lag());
        }

        private boolean hasMoved() {
            return consumedPerSecond > 0 || now.consumed() > before.consumed();
        }
    }

    /** Returns a copy that contains only the statistics of the given topic. */
    GroupSample in(String topic) {
        return only(topic::equals, presence.problems());
    }

    /** Returns a copy that contains only the topics that the caller is allowed to see. */
    public GroupSample restrictedTo(Predicate<String> seesTopic) {
        List<String> all = topics();
        List<String> seen = all.stream().filter(seesTopic).toList();
        return only(seesTopic, seen.equals(all) ? presence.problems() : GroupProblems.about(seen, presence.problems()));
    }

    private GroupSample only(Predicate<String> isKept, List<String> problems) {
        return new GroupSample(
                name,
                kind,
                new NodeReport.Presence(
                        presence.members().stream()
                                .filter(member -> isKept.test(member.topic()))
                                .toList(),
                        problems,
                        presence.stalls().stream()
                                .filter(stall -> isKept.test(stall.topic()))
                                .toList()),
                partitions.stream()
                        .filter(partition -> isKept.test(partition.now.topic()))
                        .toList(),
                queues.stream().filter(queue -> isKept.test(queue.topic())).toList(),
                limits);
    }

    public List<String> topics() {
        return partitions.stream()
                .map(partition -> partition.now.topic())
                .distinct()
                .toList();
    }

    boolean readsAny(Set<String> topics) {
        for (Partition partition : partitions) {
            if (topics.contains(partition.now.topic())) {
                return true;
            }
        }
        return false;
    }

    public long members() {
        List<NodeReport.Member> members = presence.members();
        return members.size() < 2
                ? members.size()
                : members.stream().map(NodeReport.Member::consumerId).distinct().count();
    }

    public Lag lag() {
        Lag lag = Lag.NONE;
        for (Partition partition : partitions) {
            lag = lag.plus(partition.now.lag());
        }
        return lag;
    }

    public Lag.Trend trend() {
        return lag().trendSince(partitions.stream()
                .map(partition -> partition.before.lag())
                .reduce(Lag.NONE, Lag::plus));
    }

    public Map<String, Lag> lagByTopic() {
        return partitions.stream()
                .collect(Collectors.toMap(each -> each.now.topic(), each -> each.now.lag(), Lag::plus));
    }

    public double consumedPerSecond() {
        return partitions.stream().mapToDouble(Partition::consumedPerSecond).sum();
    }

    /** Returns the number of messages in the given delivery state. Always 0 for a log group. */
    public long count(DeliveryState state) {
        long count = 0;
        for (QueueStatistics queue : queues) {
            count += queue.count(state);
        }
        return count;
    }

    public State state() {
        if (!presence.stalls().isEmpty()) {
            return State.STALLED;
        }
        if (!presence.problems().isEmpty()) {
            return State.STUCK;
        }
        if (!presence.members().isEmpty()
                || count(DeliveryState.LEASED) > 0
                || partitions.stream().anyMatch(Partition::hasMoved)) {
            return State.ACTIVE;
        }
        return lag().messages() > 0 ? State.WAITING : State.IDLE;
    }
}
