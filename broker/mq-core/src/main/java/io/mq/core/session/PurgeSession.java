package io.mq.core.session;

import io.mq.core.access.Operation;
import io.mq.core.access.Resource;
import io.mq.core.access.Resource.Kind;
import io.mq.core.delivery.StartPosition;
import io.mq.core.queue.maintenance.PurgeOptions;
import io.mq.core.queue.maintenance.Purged;
import io.mq.core.queue.maintenance.Purges;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The part of a {@link Session} that authorizes and audits {@link Purges}. A dry run needs the same permissions. */
public final class PurgeSession {

    private final Authorizer authorizer;
    private final Session session;
    private final Purges purges;

    PurgeSession(Session session, Purges purges) {
        this.authorizer = session.authorizer();
        this.session = session;
        this.purges = purges;
    }

    /** @param before {@link StartPosition#LATEST} to delete all messages */
    public CompletableFuture<Purged> topic(
            String topic, OptionalInt partition, StartPosition before, PurgeOptions options) {
        String action = before.equals(StartPosition.LATEST) ? "purge" : "trim";
        authorizer.require(Operation.DELETE, Kind.TOPIC, topic, action + " messages");
        return audited(
                        action,
                        Resource.topic(topic),
                        Details.ofPosition("before", partition, before),
                        options,
                        () -> purges.trim(topic, partition, before, options))
                .thenApply(purged -> purged.restrictedTo(group -> authorizer.sees(Kind.GROUP, group)));
    }

    /** @param topic empty for all of the group's topics, except those hidden from the caller */
    public CompletableFuture<Purged> group(String group, Optional<String> topic, PurgeOptions options) {
        authorizer.require(Operation.SEEK, Kind.GROUP, group, "purge messages");
        topic.ifPresent(name -> authorizer.requireVisible(Kind.TOPIC, name));
        return audited(
                "purge",
                Resource.group(group),
                Detail.of("topic", topic.orElse("all")),
                options,
                () -> purges.purgeGroup(group, topic, name -> authorizer.sees(Kind.TOPIC, name), options));
    }

    private CompletableFuture<Purged> audited(
            String action,
            Resource resource,
            Detail attempted,
            PurgeOptions options,
            Supplier<CompletableFuture<Purged>> purge) {
        return options.isDryRun() ? purge.get() : session.audited(action, resource, attempted, purge, Details::ofPurge);
    }
}
