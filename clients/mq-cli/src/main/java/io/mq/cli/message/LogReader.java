package io.mq.cli.message;

import io.mq.cli.node.Grpc;
import io.mq.cli.node.RestClient;
import io.mq.cli.shell.ExitException;
import io.mq.cli.shell.StopRequest;
import io.mq.cli.shell.Units;
import io.mq.client.ConsumedMessage;
import io.mq.client.Consumer;
import io.mq.client.ConsumerConfig;
import io.mq.client.MqException;
import io.mq.client.TopicPartition;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Reads topics in order, standalone or as a member of a log group. In a group it commits exactly the messages that the
 * sink has accepted.
 */
public final class LogReader {

    /** The poll timeout, which bounds how long a stop request goes unnoticed. */
    private static final Duration POLL = Duration.ofMillis(200);

    /**
     * Commit errors that are safe to ignore. They mean that the partition was reassigned, or that a seek moved the
     * group's offsets. In both cases, the partition's current owner resumes from the committed offset.
     */
    private static final Set<String> IGNORED_COMMIT_ERRORS = Set.of(MqException.PARTITION_LOST, "COMMIT_FENCED");

    private final ReadSpec spec;
    private final Sink sink;
    private final StopRequest stop;
    private final Map<String, EndOffsetTracker> ends = new HashMap<>();
    private long consumedCount;

    public LogReader(ReadSpec spec, Sink sink, StopRequest stop) {
        this.spec = spec;
        this.sink = sink;
        this.stop = stop;
    }

    /**
     * @param topics a tracker for each topic
     * @return the number of messages that the sink accepted
     */
    public long read(RestClient rest, List<EndOffsetTracker> topics) {
        topics.forEach(topic -> ends.put(topic.topicName(), topic));
        return Grpc.with(rest, client -> {
            try (Consumer consumer = client.consumer(config())) {
                stop.watch();
                long lastActiveNanos = System.nanoTime();
                while (consumedCount < spec.messagesMax()
                        && !(spec.exitsAtEnd() && ends.values().stream().allMatch(EndOffsetTracker::isReached))) {
                    stop.check();
                    if (poll(consumer)) {
                        lastActiveNanos = System.nanoTime();
                    } else if (spec.hasTimedOutSince(lastActiveNanos)) {
                        break;
                    } else if (spec.exitsAtEnd()) {
                        ends.values().forEach(EndOffsetTracker::queryNode);
                    }
                }
                return consumedCount;
            } catch (ExitException e) {
                throw spec.group()
                        .map(group -> e.withOutcome(
                                "group '%s' advanced by %s".formatted(group, Units.count(consumedCount, "message"))))
                        .orElse(e);
            }
        });
    }

    private ConsumerConfig config() {
        String[] topics = spec.topics().toArray(String[]::new);
        ConsumerConfig.Builder config = spec.group()
                .map(group -> ConsumerConfig.group(group, topics).manualCommit())
                .orElseGet(() -> ConsumerConfig.alone(topics));
        if (sink.isSlow()) {
            config.pollMessagesMax(1);
        }
        return config.start(spec.from().toStart()).build();
    }

    /** Polls once and returns whether the sink accepted any messages. */
    private boolean poll(Consumer consumer) {
        Map<TopicPartition, Long> next = new HashMap<>();
        long count = 0;
        Iterable<ConsumedMessage> messages = consumer.poll(POLL);
        ends.values().forEach(EndOffsetTracker::afterRead);
        for (ConsumedMessage message : messages) {
            if (consumedCount + count == spec.messagesMax()) {
                break;
            }
            if (!spec.covers(message.partition())
                    || (spec.exitsAtEnd()
                            && !ends.get(message.topic())
                                    .admits(message.partition(), message.offset(), message.timestamp()))) {
                consumer.pause(message.topicPartition());
                continue;
            }
            sink.accept(CliMessage.of(message));
            next.put(message.topicPartition(), message.offset() + 1);
            count++;
        }
        if (count > 0) {
            sink.flush();
            commit(consumer, next);
            consumedCount += count;
        }
        return count > 0;
    }

    /**
     * Repeats a commit that timed out, so that the reader outlasts an outage as it does while it polls. Even a reader
     * that must end repeats it once, because this process may have been suspended meanwhile.
     */
    private void commit(Consumer consumer, Map<TopicPartition, Long> next) {
        if (spec.group().isEmpty()) {
            return;
        }
        long startNanos = System.nanoTime();
        for (boolean isRetry = false; ; isRetry = true) {
            try {
                consumer.commitSync(next);
                return;
            } catch (MqException e) {
                if (IGNORED_COMMIT_ERRORS.contains(e.reason())) {
                    return;
                }
                boolean mustEnd = spec.exitsAtEnd()
                        ? System.nanoTime() - startNanos > spec.outageMax().toNanos()
                        : spec.hasTimedOutSince(startNanos);
                if (!Grpc.isTimeout(e) || stop.isRequested() || (isRetry && mustEnd)) {
                    throw e;
                }
            }
        }
    }
}
