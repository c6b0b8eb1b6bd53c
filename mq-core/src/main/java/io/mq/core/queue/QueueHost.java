package io.mq.core.queue;

import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.core.command.Command;
import io.mq.core.delivery.StartPosition;
import io.mq.core.error.BrokerException;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Topic;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * What queues need of the broker that they are part of.
 *
 * <h2>Durability</h2>
 * A future completes when what it has changed is as durable as a message is, and applied on this node.
 *
 * <h2>Threads</h2>
 * Any thread may call, and nothing here waits. Futures may complete on a journal's thread.
 *
 * <h2>Failure</h2>
 * A {@link BrokerException} is thrown at once, or fails the future.
 */
public interface QueueHost {
    /** To the shard that holds the partition, whoever leads it. */
    <R> CompletableFuture<R> submit(Topic topic, int partition, Command<R> command);

    /** The batch as a log of the topic takes it: stamped, and sealed where the shard wants that. Refused while the disk is full. */
    RecordBatch storable(Topic topic, PartitionId log, List<Record> records);

    /** The same for copies that let a log be freed. They may use the disk space that publishing has to leave free. */
    RecordBatch storableInReserve(Topic topic, PartitionId log, List<Record> records);

    /** Refuses a record that a producer could not publish to the topic. */
    void requirePublishable(Topic topic, Record record);

    boolean leads(Topic topic, int partition);

    /** The topic, also one that this node has yet to hear of. */
    CompletableFuture<Topic> topic(String name);

    /** Completes when this node has applied all that any other has acknowledged. */
    CompletableFuture<Void> caughtUp();

    /** The same for the partitions of a topic, as far as their shards answer soon. Never fails. */
    CompletableFuture<Void> nearlyCaughtUp(Topic topic);

    /** Makes an unknown group a queue group, and has it begin in the topic's partitions where it has not. */
    CompletableFuture<Void> begin(String group, Topic topic, StartPosition start);

    /** Has a queue group begin in partitions that were added to a topic of its. */
    CompletableFuture<Void> widen(String group, Topic topic);

    /** The topic's dead-letter topic, created or widened to be {@linkplain Topic#mirroring mirroring} it. */
    CompletableFuture<Topic> deadLetters(Topic origin);

    /** Why this node does not serve the streams of a group; empty where it is its home. */
    Optional<BrokerException> refusalOfStreams(String group);
}
