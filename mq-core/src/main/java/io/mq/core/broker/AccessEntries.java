package io.mq.core.broker;

import io.mq.core.access.AccessEntry;
import io.mq.core.access.AccessPolicy;
import io.mq.core.broker.shard.Shard;
import io.mq.core.command.DeleteAccessEntryCommand;
import io.mq.core.command.FeatureLevels;
import io.mq.core.command.PutAccessEntryCommand;
import io.mq.core.command.PutAccessEntryCommand.Expected;
import java.util.concurrent.CompletableFuture;

/**
 * Reads and changes users, tokens and access rules. They are stored in the catalog shard, which every node replicates.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class AccessEntries {

    private final Shard catalog;

    AccessEntries(Shard catalog) {
        this.catalog = catalog;
    }

    public AccessPolicy policy() {
        return catalog.state().access().policy();
    }

    /**
     * Returns whether filter scopes may be stored. A filter scope lists the topics to which a group's filter may be
     * applied. Returns false until the cluster upgrade is complete, because a 0.3.0 node cannot read filter scopes.
     */
    public boolean keepsFilterScopes() {
        return catalog.hasLevel(FeatureLevels.RELEASE_0_4);
    }

    public boolean hasFilter(String group) {
        return catalog.state()
                .groups()
                .settings(group)
                .filter(settings -> !settings.filter().isEmpty())
                .isPresent();
    }

    /** Stores an entry. The future's result is true if the entry is new. */
    public CompletableFuture<Boolean> put(AccessEntry entry, Expected expected) {
        entry.requireStorable();
        return catalog.journal().submit(new PutAccessEntryCommand(entry, expected));
    }

    /** Deletes an entry. The future's result is true if the entry existed. */
    public CompletableFuture<Boolean> delete(AccessEntry.Key key) {
        return key.isStorable()
                ? catalog.journal().submit(new DeleteAccessEntryCommand(key))
                : CompletableFuture.completedFuture(false);
    }
}
