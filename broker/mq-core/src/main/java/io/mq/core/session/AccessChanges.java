package io.mq.core.session;

import io.mq.core.access.AccessEntry;
import io.mq.core.access.Caller;
import io.mq.core.access.Subject;
import io.mq.core.access.User;
import io.mq.core.broker.AccessEntries;
import io.mq.core.command.access.Author;
import io.mq.core.command.access.EditAccessEntryCommand;
import io.mq.core.command.access.EditAccessEntryCommand.Action;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.session.auth.Identity;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Submits and audits one caller's changes of users, rules, quotas and tokens. Each command names its {@link Author}, whom the
 * state machine checks again. Thread-safe and non-blocking.
 */
final class AccessChanges {

    private final Authorizer authorizer;
    private final AuditTrail trail;
    private final AccessEntries entries;

    AccessChanges(Authorizer authorizer, AuditTrail trail, AccessEntries entries) {
        this.authorizer = authorizer;
        this.trail = trail;
        this.entries = entries;
    }

    /**
     * Applies and audits a change.
     *
     * @param check runs first, with the cluster's latest entries, and refuses the change by throwing
     */
    CompletableFuture<Boolean> submit(String object, EditAccessEntryCommand command, Runnable check) {
        String caller = authorizer.caller().name();
        EditAccessEntryCommand authored = command.by(Optional.of(author()));
        // A token has no old values, and signing in to the console should not wait for a barrier.
        boolean needsBarrier = !entries.supportsEdits()
                || command.action() != Action.PUT
                || command.change().key().type() != AccessEntry.Type.TOKEN;
        String action = switch (command.action()) {
            case DELETE, FORGET -> "delete";
            case ALTER -> "alter";
            default -> command.change().key().type() == AccessEntry.Type.QUOTA ? "alter" : "create";
        };
        return (needsBarrier ? entries.caughtUp() : CompletableFuture.<Void>completedFuture(null))
                .thenCompose(upToDate ->
                        trail.change(caller, action, object, AccessDetails.of(command, entries.policy()), () -> {
                            check.run();
                            return entries.edit(authored);
                        }));
    }

    private Author author() {
        Optional<AccessEntry> credential = Optional.empty();
        Optional<Caller> external = Optional.empty();
        switch (authorizer.identity()) {
            case Identity.Password(String name, String hash) ->
                credential = Optional.of(User.change(name, Optional.of(hash), Optional.empty(), Optional.empty()));
            case Identity.Token(String id) ->
                credential = Optional.of(new AccessEntry(new AccessEntry.Key(AccessEntry.Type.TOKEN, id), Map.of()));
            case Identity.Named named ->
                external = Optional.of(new Caller(named.name(), named.roles(), List.of(), named.denyOnlyRoles()));
            case Identity.Certified certified ->
                external = Optional.of(new Caller(certified.name(), Set.of(), List.of()));
            case Identity.Nobody _, Identity.Known _ -> {}
        }
        return new Author(credential, external.filter(any -> authorizer.isAdministrator()));
    }

    CompletableFuture<Void> delete(AccessEntry.Key key, Supplier<BrokerException> notFound) {
        return delete(Action.DELETE, key, notFound, () -> {});
    }

    CompletableFuture<Void> delete(
            Action action, AccessEntry.Key key, Supplier<BrokerException> notFound, Runnable check) {
        EditAccessEntryCommand command = EditAccessEntryCommand.of(action, key);
        return submit(key.type() + " " + key.name(), command, () -> {
                    if (command.against(entries.policy()).deleted().isEmpty()) {
                        throw notFound.get();
                    }
                    check.run();
                })
                .thenAccept(wasThere -> {
                    if (!wasThere) {
                        throw notFound.get();
                    }
                });
    }

    static BrokerException userNotFound(String name) {
        return userNotFound(name, "");
    }

    /** @param advice continues the message */
    static BrokerException userNotFound(String name, String advice) {
        String valid = Subject.requireValidName("name", name);
        return BrokerException.of(
                Reason.USER_NOT_FOUND, "user '%s' does not exist%s".formatted(valid, advice), Map.of("name", valid));
    }

    /** Quotes a name for a command that the reader may paste into a shell. */
    static String shellWord(String name) {
        return name.matches("[\\w.@-]+") ? name : "'" + name.replace("'", "'\\''") + "'";
    }
}
