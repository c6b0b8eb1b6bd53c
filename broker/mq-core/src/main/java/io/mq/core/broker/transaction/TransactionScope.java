package io.mq.core.broker.transaction;

import io.mq.core.command.transaction.TransactionParts;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.transaction.TransactionRow;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;

/**
 * The owner of an XA transaction, and the resources that its decision changes.
 *
 * @param isComplete false if a shard's row or a topic is missing, as in replicas that lag
 */
public record TransactionScope(
        String owner, Set<String> publishedTopics, Set<String> consumedTopics, Set<String> groups, boolean isComplete) {

    /** @param rows the transaction's rows in all shards */
    static TransactionScope of(
            TransactionRow coordinator, List<TransactionRow> rows, IntFunction<Optional<Topic>> topics) {
        Set<String> published = new HashSet<>();
        Set<String> consumed = new HashSet<>();
        Set<String> groups = new HashSet<>();
        boolean isComplete = !coordinator.isPrepared()
                || rows.size() > coordinator.header().participants().size();
        for (TransactionRow row : rows) {
            for (TransactionParts.BatchPart part : row.parts().batches()) {
                isComplete &= tryAdd(published, topics.apply(part.log().topicId()));
            }
            for (TransactionParts.AckPart part : row.parts().acks()) {
                isComplete &=
                        tryAdd(consumed, topics.apply(part.queue().partition().topicId()));
                groups.add(part.queue().group());
            }
        }
        return new TransactionScope(coordinator.header().owner(), published, consumed, groups, isComplete);
    }

    private static boolean tryAdd(Set<String> names, Optional<Topic> topic) {
        topic.map(Topic::name).ifPresent(names::add);
        return topic.isPresent();
    }
}
