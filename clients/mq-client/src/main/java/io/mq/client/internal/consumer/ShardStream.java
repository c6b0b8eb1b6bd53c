package io.mq.client.internal.consumer;

import io.mq.client.MqException;
import io.mq.client.TopicPartition;
import io.mq.client.internal.connection.Connection;
import io.mq.client.internal.stream.ConsumeCall;
import io.mq.client.internal.stream.ConsumeMethod;
import io.mq.client.internal.stream.ConsumeMethod.Event;
import io.mq.client.internal.stream.HeartbeatMonitor;
import io.mq.client.internal.stream.ReceivedBatches;
import io.mq.client.internal.stream.ReconnectingStream;
import io.mq.client.internal.support.Errors;
import io.mq.client.internal.support.Reasons;
import io.mq.proto.ConsumeInit;
import io.mq.proto.ConsumeReady;
import io.mq.proto.ConsumeResponse;
import io.mq.proto.Position;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A consumer's stream to the leader of one shard. It receives the messages of the consumer's partitions in that shard,
 * and carries their commits. After a leader change, it resumes after the last received message, without a rebalance and
 * without notifying the application.
 *
 * <p>Confined to the event loop, except for {@link #credit}.
 */
final class ShardStream implements ConsumeCall.Owner, ReconnectingStream.Owner<ConsumeCall> {

    private final ShardStreams.Parts consumer;
    private final Connection connection;
    private final ConsumeInit init;
    private final CreditTracker credit;
    private final ReconnectingStream<ConsumeCall> stream;
    private final HeartbeatMonitor heartbeatMonitor;
    private final Set<TopicPartition> partitions = new HashSet<>();

    /**
     * The number of unconfirmed read requests for each partition. A read request tells the server from which offset to
     * send. Batches that arrive before the confirmation were sent for an earlier request, so they are dropped.
     */
    private final Map<TopicPartition, Integer> pendingReads = new HashMap<>();

    ShardStream(ShardStreams.Parts consumer, Connection connection, ConsumeInit init, CreditTracker credit) {
        this.consumer = consumer;
        this.connection = connection;
        this.init = init;
        this.credit = credit;
        this.stream = new ReconnectingStream<>(connection, this);
        this.heartbeatMonitor = new HeartbeatMonitor(connection.loop(), stream);
    }

    void open() {
        stream.start();
    }

    CreditTracker credit() {
        return credit;
    }

    /** Returns the current call if the leader has accepted it, and otherwise null. */
    ConsumeCall openCall() {
        return stream.isOpen() ? stream.currentCall() : null;
    }

    /** Starts reading a newly assigned partition. */
    void add(TopicPartition name) {
        partitions.add(name);
        if (stream.isOpen()) {
            read(name);
        }
    }

    private void read(TopicPartition name) {
        Optional<Position> from = consumer.lock()
                .get(() -> consumer.assignments().findActive(name).map(partition -> {
                    partition.prepareRead();
                    return partition.toPosition();
                }));
        from.ifPresent(position -> {
            pendingReads.merge(name, 1, Integer::sum);
            stream.currentCall().read(position);
        });
    }

    /** Asks the leader to resend the batches that the consumer dropped because of corruption or a paused partition. */
    void refetchDropped() {
        if (stream.isOpen()) {
            activePartitions().stream()
                    .filter(partition -> consumer.lock().get(() -> partition.needsRefetch))
                    .forEach(partition -> read(partition.partition));
            giveCredit();
        }
    }

    /** Asks the leader to stop sending the partition's messages. The leader still accepts commits for the partition. */
    void stop(AssignedPartition partition) {
        if (stream.isOpen()) {
            stream.currentCall().release(partition.partition, partition.generation);
        }
    }

    /** Removes a partition, and returns whether this stream now has no partitions. */
    boolean remove(TopicPartition name) {
        partitions.remove(name);
        return partitions.isEmpty();
    }

    List<AssignedPartition> activePartitions() {
        return partitions.stream()
                .flatMap(name -> consumer.assignments().findActive(name).stream())
                .toList();
    }

    void giveCredit() {
        if (stream.isOpen()) {
            credit.poll().ifPresent(stream.currentCall()::send);
        }
    }

    @Override
    public ConsumeCall create() {
        return ConsumeCall.create(connection, ConsumeMethod.DESCRIPTOR, this);
    }

    @Override
    public void start(ConsumeCall call) {
        call.start(init);
    }

    @Override
    public void received(ConsumeCall from, Event event) {
        if (from != stream.currentCall()) {
            return;
        }
        heartbeatMonitor.onMessageReceived();
        ConsumeResponse response = event.response();
        if (response == null) {
            receive(event.batches());
        } else if (response.hasReady()) {
            stream.opened(() -> opened(response.getReady()));
        } else if (response.hasAssigned()) {
            TopicPartition name = new TopicPartition(
                    response.getAssigned().getTopic(), response.getAssigned().getPartition());
            pendingReads.computeIfPresent(name, (same, reads) -> reads == 1 ? null : reads - 1);
        } else if (response.hasCommitted()) {
            consumer.session().committer().onResponse(response.getCommitted());
        }
    }

    private void opened(ConsumeReady ready) {
        heartbeatMonitor.start(ready);
        for (TopicPartition name : partitions) {
            read(name);
            consumer.session().committer().sendAgain(name);
        }
        stream.currentCall().send(credit.initialGrant(activePartitions()));
    }

    private void receive(ReceivedBatches batches) {
        if (pendingReads.containsKey(batches.partition())) {
            consumer.lock().run(() -> credit.discard(batches));
        } else {
            consumer.buffer().receive(batches, credit);
            consumer.session().progressed(batches.partition());
        }
        giveCredit();
    }

    @Override
    public void ended(ConsumeCall from, MqException why) {
        if (from != stream.currentCall()) {
            return;
        }
        if (why.reason().equals(Reasons.SUBSCRIBER_STALLED)) {
            consumer.session().restart("returning unread messages so that other members can receive them");
        } else if (Errors.isRetryable(why.code()) || stream.isAuthenticationExpired(why)) {
            stream.lost(why);
        } else {
            consumer.session().shutDown(why);
        }
    }

    @Override
    public void interrupted() {
        heartbeatMonitor.stop();
        pendingReads.clear();
    }

    void close() {
        heartbeatMonitor.stop();
        stream.close(Errors.closed("the stream"), true);
    }
}
