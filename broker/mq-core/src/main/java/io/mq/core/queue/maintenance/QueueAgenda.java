package io.mq.core.queue.maintenance;

import io.mq.core.memory.DirtySet;
import io.mq.core.message.PartitionId;
import io.mq.core.message.QueueId;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.StateView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Chooses the queues that a pass of {@link QueueMaintenance} visits, so that idle queues cost nothing. A queue is visited
 * after it or its partition has changed, and at the time that its last visit asked for. A slow sweep over all queues
 * finds what no event announces, such as free memory or a changed setting.
 *
 * <p>Any thread may report changes. Only one thread at a time may call {@link #takeDue}.
 */
public final class QueueAgenda {
    /** The number of queues that one pass sweeps. */
    private static final int SWEEP = 50;

    private final StateView state;
    private final Map<QueueId, Long> visitAt = new ConcurrentHashMap<>();
    private final DirtySet<PartitionId> changedPartitions = new DirtySet<>();
    private Iterator<QueueId> unswept = Collections.emptyIterator();

    QueueAgenda(StateView state) {
        this.state = state;
        state.topics().forEach(this::changed);
    }

    public void changed(Topic topic) {
        Purges.partitionsOf(topic).forEach(this::changed);
    }

    public void changed(PartitionId partition) {
        if (!partition.isSide()) {
            changedPartitions.add(partition);
        }
    }

    public void changed(QueueId queue) {
        visitAt(queue, Long.MIN_VALUE);
    }

    /** Asks for a visit at a time, unless one is planned before it. */
    void visitAt(QueueId queue, long millis) {
        if (millis < visitAt.getOrDefault(queue, Long.MAX_VALUE)) {
            visitAt.merge(queue, millis, Math::min);
        }
    }

    /** Removes and returns the queues to visit now. They may have been deleted. */
    List<QueueId> takeDue(long now) {
        Map<Integer, List<String>> groupsByTopic = new HashMap<>();
        changedPartitions.drain(partition -> groupsByTopic
                .computeIfAbsent(partition.topicId(), state::queueGroupsOf)
                .forEach(group -> changed(new QueueId(group, partition))));
        sweep();
        List<QueueId> due = new ArrayList<>();
        visitAt.forEach((queue, millis) -> {
            if (millis <= now) {
                visitAt.remove(queue);
                due.add(queue);
            }
        });
        return due;
    }

    private void sweep() {
        if (!unswept.hasNext()) {
            unswept = state.queueGroups().stream()
                    .flatMap(group -> state.topicsOf(group).stream()
                            .flatMap(Purges::partitionsOf)
                            .map(partition -> new QueueId(group, partition)))
                    .iterator();
            // The next visit of a deleted queue may be years away.
            visitAt.keySet()
                    .removeIf(queue ->
                            state.offset(queue.group(), queue.partition()).isEmpty()
                                    && visitAt.getOrDefault(queue, Long.MIN_VALUE) > Long.MIN_VALUE);
        }
        for (int swept = 0; swept < SWEEP && unswept.hasNext(); swept++) {
            changed(unswept.next());
        }
    }
}
