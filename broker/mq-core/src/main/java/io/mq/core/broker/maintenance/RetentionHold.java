package io.mq.core.broker.maintenance;

import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.Shards;
import io.mq.core.command.store.ResumeRetentionCommand;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Reports and ends the retention hold, which keeps all automatic rules from deleting restored or recovered messages.
 *
 * <p>Thread-safe and non-blocking.
 */
public record RetentionHold(Shards shards) {

    static final String WARNING =
            "Retention is on hold for the restored or recovered topics, so they grow without limit; raise the retention of those whose old messages you need, create any missing groups, then run 'mq cluster resume-retention'";

    /** Returns a warning for the operator while any shard is on hold. */
    public Optional<String> warning() {
        return heldShards().isEmpty() ? Optional.empty() : Optional.of(WARNING);
    }

    List<Shard> heldShards() {
        return shards.all().stream()
                .filter(shard -> shard.state().retentionHold().isActive())
                .toList();
    }

    /** Ends the hold in the whole cluster. Returns whether there was one. */
    public CompletableFuture<Boolean> end() {
        return shards.caughtUp()
                .thenApply(done -> heldShards())
                .thenCompose(held -> end(held.stream()).thenApply(ended -> !held.isEmpty()));
    }

    static CompletableFuture<Void> end(Stream<Shard> held) {
        return CompletableFuture.allOf(held.map(shard -> shard.journal().submit(new ResumeRetentionCommand()))
                .toArray(CompletableFuture[]::new));
    }
}
