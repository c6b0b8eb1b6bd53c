package io.mq.core.broker;

import io.mq.core.access.AccessEntry;
import io.mq.core.access.AccessPolicy;
import io.mq.core.command.DeleteAccessEntryCommand;
import io.mq.core.command.Levels;
import io.mq.core.command.PutAccessEntryCommand;
import io.mq.core.command.PutAccessEntryCommand.Expected;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps users, tokens and rules. They are the catalog's, which every node has.
 *
 * <p>Safe for use by any thread; nothing here waits.
 */
public final class AccessEntries {

    private final Shard catalog;

    AccessEntries(Shard catalog) {
        this.catalog = catalog;
    }

    public AccessPolicy policy() {
        return catalog.state().access().policy();
    }

    /** False until the cluster has been upgraded: a node of 0.3.0 cannot read such an entry. */
    public boolean keepsFilterScopes() {
        return catalog.hasLevel(Levels.RELEASE_0_4);
    }

    public boolean hasFilter(String group) {
        return catalog.state()
                .groups()
                .settings(group)
                .filter(settings -> !settings.filter().isEmpty())
                .isPresent();
    }

    /** @return whether it is new */
    public CompletableFuture<Boolean> put(AccessEntry entry, Expected expected) {
        entry.requireStorable();
        return catalog.journal().submit(new PutAccessEntryCommand(entry, expected));
    }

    /** @return whether it was there */
    public CompletableFuture<Boolean> delete(AccessEntry.Key key) {
        return key.isStorable()
                ? catalog.journal().submit(new DeleteAccessEntryCommand(key))
                : CompletableFuture.completedFuture(false);
    }
}
