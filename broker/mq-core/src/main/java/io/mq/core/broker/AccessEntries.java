package io.mq.core.broker;

import io.mq.core.access.AccessEntry;
import io.mq.core.access.AccessPolicy;
import io.mq.core.access.DeletedUser;
import io.mq.core.access.Resource;
import io.mq.core.access.Subject;
import io.mq.core.broker.shard.Shard;
import io.mq.core.command.FeatureLevels;
import io.mq.core.command.access.AccessEdit;
import io.mq.core.command.access.DeleteAccessEntryCommand;
import io.mq.core.command.access.EditAccessEntryCommand;
import io.mq.core.command.access.EditAccessEntryCommand.Action;
import io.mq.core.command.access.PutAccessEntryCommand;
import io.mq.core.command.access.PutAccessEntryCommand.Expected;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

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

    /** Returns whether every node stores who created a token. Version 0.6.0 would drop that field. */
    public boolean supportsTokenCreators() {
        return catalog.hasLevel(FeatureLevels.RELEASE_0_7);
    }

    /** Completes when this node has every change of the entries that was acknowledged before this call. */
    public CompletableFuture<Void> caughtUp() {
        return catalog.barriers().pass();
    }

    /** Returns all topics and groups. */
    public Stream<Resource> resources() {
        return Stream.concat(
                catalog.state().catalog().topics().stream().map(topic -> Resource.topic(topic.name())),
                catalog.state().groups().all().map(group -> Resource.group(group.name())));
    }

    /** Returns the repeating schedules that a user owns, sorted, each as {@code topic/name}. */
    public List<String> schedulesOf(String user) {
        return catalog.state().catalog().topics().stream()
                .flatMap(topic -> catalog.state().schedules().of(topic).stream()
                        .filter(stored -> stored.declared().owner().user().equals(user))
                        .map(stored -> topic.name() + "/" + stored.key().name()))
                .sorted()
                .toList();
    }

    public boolean hasFilter(String group) {
        return catalog.state()
                .groups()
                .settings(group)
                .filter(settings -> !settings.filter().isEmpty())
                .isPresent();
    }

    /** Returns whether the state machine applies an edit in one step. Version 0.6.0 does not know the command. */
    public boolean supportsEdits() {
        return catalog.hasLevel(FeatureLevels.RELEASE_0_7);
    }

    /**
     * Applies an edit. The future's result is true if anything was stored or deleted. Without {@link #supportsEdits},
     * the edit builds on this node's entries, which the caller must have brought up to date.
     */
    public CompletableFuture<Boolean> edit(EditAccessEntryCommand command) {
        command.change().requireStorable();
        return supportsEdits() ? catalog.journal().submit(command) : editInPieces(command);
    }

    /**
     * Of a password change and a token that the old password creates meanwhile, the later one sees the earlier one in
     * the final check, and deletes the token.
     */
    private CompletableFuture<Boolean> editInPieces(EditAccessEntryCommand command) {
        AccessEdit edit = command.against(policy());
        edit.check();
        AccessEntry.Key key = command.change().key();
        List<PutAccessEntryCommand> puts =
                edit.stored().map(this::withoutRecord).orElse(List.of());
        List<AccessEntry.Key> deleted = edit.deleted();
        if (command.action() == Action.ALTER && key.type() == AccessEntry.Type.USER) {
            return submitAll(puts)
                    .thenCompose(stored -> caughtUp())
                    .thenCompose(upToDate -> deleteAll(edit.deleted()))
                    .thenApply(done -> true);
        }
        // A locked name stays locked until its new user is stored.
        CompletableFuture<Void> done = command.action() == Action.CREATE
                ? submitAll(puts).thenCompose(stored -> deleteAll(deleted))
                : deleteAll(deleted).thenCompose(gone -> submitAll(puts));
        if (command.action() == Action.PUT && key.type() == AccessEntry.Type.TOKEN) {
            done = done.thenCompose(stored -> caughtUp()).thenCompose(upToDate -> {
                try {
                    edit.requireSignedIn();
                    return CompletableFuture.completedFuture(null);
                } catch (BrokerException e) {
                    return delete(key).thenCompose(gone -> CompletableFuture.failedFuture(e));
                }
            });
        }
        return done.thenApply(all -> !puts.isEmpty() || !deleted.isEmpty());
    }

    /** Replaces the record of a deleted user, which 0.6.0 cannot store, by rules that deny the name everything. */
    private List<PutAccessEntryCommand> withoutRecord(PutAccessEntryCommand put) {
        AccessEntry.Key key = put.entry().key();
        if (key.type() != AccessEntry.Type.DELETED_USER) {
            return List.of(put);
        }
        if (policy().nameOwners().isAmbiguous(key.name())) {
            throw BrokerException.of(
                    Reason.UPGRADE_UNFINISHED,
                    "a rule with %u could give this user's topics to another user; finish the upgrade with 'mq cluster upgrade' first, and deny the user everything meanwhile");
        }
        // Deleting a user deletes its rules, so the lock can only follow, and a crash in between must grant nothing.
        if (policy().rulesOf(Subject.user(key.name())).stream().anyMatch(rule -> !rule.allows())
                || policy().user(key.name()).stream()
                        .flatMap(user -> policy().denyRulesOf(user.roles()))
                        .findAny()
                        .isPresent()) {
            throw BrokerException.of(
                    Reason.UPGRADE_UNFINISHED,
                    "an interrupted deletion could free this user of deny rules; finish the upgrade with 'mq cluster upgrade' first, and deny the user everything meanwhile");
        }
        return new DeletedUser(key.name())
                .asRules().stream()
                        .map(rule -> new PutAccessEntryCommand(rule.toEntry(), Expected.NOTHING))
                        .toList();
    }

    private CompletableFuture<Void> submitAll(List<PutAccessEntryCommand> puts) {
        return CompletableFuture.allOf(
                puts.stream().map(put -> catalog.journal().submit(put)).toArray(CompletableFuture[]::new));
    }

    private CompletableFuture<Void> deleteAll(List<AccessEntry.Key> keys) {
        return CompletableFuture.allOf(keys.stream().map(this::delete).toArray(CompletableFuture[]::new));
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
