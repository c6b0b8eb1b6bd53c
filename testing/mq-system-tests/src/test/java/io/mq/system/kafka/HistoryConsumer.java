package io.mq.system.kafka;

import static com.google.common.util.concurrent.Uninterruptibles.sleepUninterruptibly;
import static java.util.stream.Collectors.toMap;

import com.google.common.base.Throwables;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.CloseOptions.GroupMembershipOperation;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.common.ClusterResource;
import org.apache.kafka.common.ClusterResourceListener;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.StaleMemberEpochException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.errors.UnreleasedInstanceIdException;
import org.apache.kafka.common.serialization.StringDeserializer;

/** An application in a {@link History}: a thread that polls a {@link KafkaConsumer}, and commits what was read. */
final class HistoryConsumer implements ConsumerRebalanceListener {

    /** The shortest session that both brokers allow in the classic protocol. */
    static final int SESSION_MILLIS = 6000;

    static final int HEARTBEAT_MILLIS = 500;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

    /** Whether a consumer gets these depends on when a rebalance or an outage meets its request. */
    private static final List<Class<?>> HARMLESS = List.of(
            RetriableException.class,
            CommitFailedException.class,
            RebalanceInProgressException.class,
            StaleMemberEpochException.class,
            UnknownMemberIdException.class);

    /** The group protocol, and the way to subscribe. */
    enum Kind {
        CLASSIC_NAMES,
        CLASSIC_PATTERN,
        CONSUMER_NAMES,
        CONSUMER_CLIENT_PATTERN,
        CONSUMER_SERVER_PATTERN;

        boolean isClassic() {
            return this == CLASSIC_NAMES || this == CLASSIC_PATTERN;
        }
    }

    /** @param topics a digit for each of the group's topics that the member subscribes to, whether it exists or not */
    record Member(String group, int number, Kind kind, String topics, boolean isStatic) {

        String name() {
            return "m" + number;
        }

        Optional<String> instanceId() {
            return isStatic ? Optional.of("instance" + number) : Optional.empty();
        }

        List<String> topicNames() {
            return topics.chars().mapToObj(digit -> group + "-" + (char) digit).toList();
        }

        Member withTopics(String others) {
            return new Member(group, number, kind, others, isStatic);
        }

        @Override
        public String toString() {
            return "%s (%s%s [%s])".formatted(name(), isStatic ? "static " : "", kind, topics);
        }
    }

    /** A client tells its deserializers of each metadata refresh. Blocking there stops all its I/O, as SIGSTOP would. */
    private final class SuspendingDeserializer extends StringDeserializer implements ClusterResourceListener {
        @Override
        public void onUpdate(ClusterResource cluster) {
            resumed.join();
        }
    }

    private final HistoryRun.Target target;
    private final ObservedGroup group;
    private final Set<TopicPartition> uncommitted = new HashSet<>();

    /** For each partition, an offset that was certainly committed before this consumer got it. */
    private final Map<TopicPartition, Long> floors = new HashMap<>();

    private final CompletableFuture<GroupMembershipOperation> closing = new CompletableFuture<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private volatile CompletableFuture<Void> resumed = CompletableFuture.completedFuture(null);
    private volatile Member member;
    private volatile Set<TopicPartition> assignment = Set.of();

    HistoryConsumer(HistoryRun.Target target, ObservedGroup group, Member member) {
        this.target = target;
        this.group = group;
        this.member = member;
    }

    void start() {
        new Thread(this::run, member.group() + "-" + member.name()).start();
    }

    private void run() {
        try {
            while (!closing.isDone()) {
                Consumer<String, String> consumer =
                        new KafkaConsumer<>(settings(), new StringDeserializer(), new SuspendingDeserializer());
                try {
                    consume(consumer);
                } catch (UnreleasedInstanceIdException e) {
                    // The predecessor could not say that it left, so its session must expire first.
                    sleepUninterruptibly(Duration.ofMillis(SESSION_MILLIS));
                } catch (KafkaException e) {
                    if (!target.isKnownFault().test(e)) {
                        throw e;
                    }
                } finally {
                    assignment = Set.of();
                    consumer.close(CloseOptions.timeout(CALL_TIMEOUT)
                            .withGroupMembershipOperation(closing.getNow(GroupMembershipOperation.DEFAULT)));
                }
            }
        } catch (RuntimeException e) {
            if (!closing.isDone()) {
                group.report(member.name() + " failed with " + Throwables.getRootCause(e));
            }
        } finally {
            closed.complete(null);
        }
    }

    private Map<String, Object> settings() {
        Map<String, Object> settings = new HashMap<>(Map.of(
                "bootstrap.servers", target.address(),
                "group.id", member.group(),
                "client.id", member.name(),
                "auto.offset.reset", "earliest",
                "enable.auto.commit", "false",
                "allow.auto.create.topics", "false",
                "metadata.max.age.ms", "1000",
                "retry.backoff.ms", "300",
                "enable.metrics.push", "false",
                "metric.reporters", ""));
        settings.putAll(
                member.kind().isClassic()
                        ? Map.of("session.timeout.ms", SESSION_MILLIS, "heartbeat.interval.ms", HEARTBEAT_MILLIS)
                        : Map.of("group.protocol", "consumer"));
        member.instanceId().ifPresent(id -> settings.put("group.instance.id", id));
        return settings;
    }

    private void consume(Consumer<String, String> consumer) {
        Member subscribed = null;
        while (!closing.isDone()) {
            if (!member.equals(subscribed)) {
                subscribed = member;
                subscribe(consumer, subscribed);
            }
            try {
                pollAndCommit(consumer);
            } catch (KafkaException e) {
                if (HARMLESS.stream().noneMatch(type -> type.isInstance(e) || type.isInstance(e.getCause()))) {
                    throw e;
                }
            }
            sleepUninterruptibly(POLL_INTERVAL);
            resumed.join();
        }
    }

    private void subscribe(Consumer<String, String> consumer, Member wanted) {
        String pattern = "%s-[%s]".formatted(wanted.group(), wanted.topics());
        switch (wanted.kind()) {
            case CLASSIC_NAMES, CONSUMER_NAMES -> consumer.subscribe(wanted.topicNames(), this);
            case CLASSIC_PATTERN, CONSUMER_CLIENT_PATTERN -> consumer.subscribe(Pattern.compile(pattern), this);
            case CONSUMER_SERVER_PATTERN -> consumer.subscribe(new SubscriptionPattern(pattern), this);
        }
    }

    private void pollAndCommit(Consumer<String, String> consumer) {
        for (ConsumerRecord<String, String> record : consumer.poll(Duration.ZERO)) {
            TopicPartition partition = new TopicPartition(record.topic(), record.partition());
            group.received(partition, record.offset(), record.value(), floors.getOrDefault(partition, 0L));
            uncommitted.add(partition);
        }
        assignment = Set.copyOf(consumer.assignment());
        uncommitted.retainAll(assignment);
        if (!uncommitted.isEmpty()) {
            // An expelled member's own position could rewind the group, because an empty group accepts any commit.
            consumer.commitSync(
                    uncommitted.stream().collect(toMap(each -> each, each -> new OffsetAndMetadata(group.read(each)))),
                    CALL_TIMEOUT);
            uncommitted.clear();
        }
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        partitions.forEach(partition -> floors.put(partition, group.committed(partition)));
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        partitions.forEach(floors::remove);
    }

    /** Returns the partitions that the consumer reads, which are none while it is suspended. */
    Set<TopicPartition> assignment() {
        return resumed.isDone() ? assignment : Set.of();
    }

    Member member() {
        return member;
    }

    void resubscribe(Member changed) {
        member = changed;
    }

    void suspend() {
        resumed = new CompletableFuture<>();
    }

    void resume() {
        resumed.complete(null);
    }

    /** Starts to close the consumer. */
    void close(GroupMembershipOperation how) {
        closing.complete(how);
        resume();
    }

    void awaitClosed() {
        WithKafka.eventually().until(closed::isDone);
    }
}
