package io.mq.core.broker;

import io.mq.core.access.AccessEntry;
import io.mq.core.access.AccessPolicy;
import io.mq.core.broker.shard.Shard;
import io.mq.core.command.FeatureLevels;
import io.mq.core.command.access.DeleteAccessEntryCommand;
import io.mq.core.command.access.EditAccessEntryCommand;
import io.mq.core.command.access.PutAccessEntryCommand;
import io.mq.core.command.access.PutAccessEntryCommand.Expected;
import java.util.concurrent.CompletableFuture;

/**
 * Reads and changes users, tokens and access rules. These entries are stored in the catalog shard (shard 0), of which
 * every node has a replica.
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
     * Returns whether the cluster can store {@code FilterScope} entries, which limit a group's filter to certain
     * topics. Version 0.3.0 cannot read these entries, so the result is false until the upgrade to 0.4.0 has finished.
     */
    public boolean supportsFilterScopes() {
        return catalog.hasLevel(FeatureLevels.RELEASE_0_4);
    }

    /** Returns whether every node applies the provider roles of a token. Version 0.4.0 would ignore them. */
    public boolean supportsProviderRoles() {
        return catalog.hasLevel(FeatureLevels.RELEASE_0_5);
    }

    /** Returns whether every node stores that a token is a session. Version 0.5.0 would drop that field. */
    public boolean supportsSessionTokens() {
        return catalog.hasLevel(FeatureLevels.RELEASE_0_6);
    }

    /** Returns whether every node keeps SCRAM verifiers and secrets. Version 0.5.0 knows neither. */
    public boolean supportsScram() {
        return catalog.hasLevel(FeatureLevels.RELEASE_0_6);
    }

    public boolean hasFilter(String group) {
        return catalog.state()
                .groups()
                .settings(group)
                .filter(settings -> !settings.filter().isEmpty())
                .isPresent();
    }

    /** Until an upgrade has finished, the edit builds on this node's entry, which the caller must have brought up to date. */
    public CompletableFuture<Boolean> edit(EditAccessEntryCommand edit) {
        PutAccessEntryCommand resolved = edit.resolve(policy());
        resolved.entry().requireStorable();
        return catalog.journal().submit(catalog.hasLevel(FeatureLevels.RELEASE_0_7) ? edit : resolved);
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
