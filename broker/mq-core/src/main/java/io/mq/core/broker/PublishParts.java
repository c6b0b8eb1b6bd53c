package io.mq.core.broker;

import io.mq.core.broker.publish.Appender;
import io.mq.core.broker.publish.BatchPublisher;
import io.mq.core.broker.publish.Deduplicator;
import io.mq.core.broker.publish.Durability;
import io.mq.core.broker.publish.Publisher;
import io.mq.core.broker.schedule.Schedules;
import io.mq.core.broker.schedule.Templates;
import io.mq.core.broker.shard.BrokerPlatform;
import io.mq.core.broker.shard.Shards;
import io.mq.core.memory.Share;
import io.mq.core.queue.context.StateMemory;

/** The components that validate, deduplicate and append messages. */
record PublishParts(
        Publisher publisher,
        BatchPublisher batchPublisher,
        Appender appender,
        Deduplicator deduplicator,
        StateMemory queueMemory,
        Schedules schedules) {

    static PublishParts create(NodeResources node, StorageParts storage, CatalogParts catalog) {
        Shards shards = storage.shards();
        BrokerConfig config = node.config();
        BrokerPlatform platform = node.platform();
        StateMemory queueMemory = new StateMemory(shards.state(), node.account(Share.QUEUE_STATE));
        Deduplicator deduplicator = new Deduplicator(
                shards,
                storage.metadata(),
                node.account(Share.JOURNAL),
                node.clock().earliest());
        Appender appender = new Appender(
                shards,
                queueMemory,
                deduplicator,
                catalog.encryptor(),
                node.membership().isPresent() ? Durability.REPLICATED : Durability.FSYNCED,
                storage.diskSpace(),
                node.counters(),
                platform.listener(),
                platform.clock(),
                platform.nanoClock());
        Publisher publisher = new Publisher(catalog.topics(), shards, appender, config.limits());
        BatchPublisher batchPublisher = new BatchPublisher(shards, appender, config.limits(), platform.clock());
        Templates templates = new Templates(shards, publisher, catalog.encryptor(), node.keyring());
        Schedules schedules =
                new Schedules(shards, appender, templates, node.clock().earliest(), node.threads());
        return new PublishParts(publisher, batchPublisher, appender, deduplicator, queueMemory, schedules);
    }
}
