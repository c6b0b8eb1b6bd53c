package io.mq.core.command.access;

import io.mq.core.access.AccessEntry;
import io.mq.core.access.AccessPolicy;
import io.mq.core.access.AccessRule;
import io.mq.core.access.AccessToken;
import io.mq.core.access.Administrators;
import io.mq.core.access.Caller;
import io.mq.core.access.DeletedUser;
import io.mq.core.access.Operation;
import io.mq.core.access.Resource;
import io.mq.core.access.Role;
import io.mq.core.access.Subject;
import io.mq.core.access.User;
import io.mq.core.command.access.EditAccessEntryCommand.Action;
import io.mq.core.command.access.EditAccessEntryCommand.Revocation;
import io.mq.core.command.access.PutAccessEntryCommand.Expected;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Works out what an {@link EditAccessEntryCommand} does to a policy, without changing it. The state machine applies the
 * result in one step. Until an upgrade from 0.6.0 has finished, the proposing node submits it piece by piece.
 */
public final class AccessEdit {

    private final EditAccessEntryCommand command;
    private final AccessPolicy policy;
    private final Action action;
    private final AccessEntry.Key key;

    AccessEdit(EditAccessEntryCommand command, AccessPolicy policy) {
        this.command = command;
        this.policy = policy;
        this.action = command.action();
        this.key = command.change().key();
    }

    private boolean deletes() {
        return action == Action.DELETE || action == Action.FORGET;
    }

    /** A lagging node may repeat the administrator from {@code mq secure}, which must not undo later changes. */
    private boolean isRepeated() {
        return action == Action.REGAIN
                && policy.user(key.name())
                        .map(User::origin)
                        .equals(Optional.of(User.of(command.change()).origin()));
    }

    /** Returns what to store, if anything. */
    public Optional<PutAccessEntryCommand> stored() {
        if (action == Action.DELETE && key.type() == AccessEntry.Type.USER && policy.contains(key)) {
            return Optional.of(new PutAccessEntryCommand(new DeletedUser(key.name()).toEntry(), Expected.ANYTHING));
        }
        return deletes() || isRepeated() ? Optional.empty() : Optional.of(put());
    }

    PutAccessEntryCommand put() {
        AccessEntry change = command.change();
        if (action != Action.ALTER) {
            return new PutAccessEntryCommand(change, action == Action.CREATE ? Expected.NOTHING : Expected.ANYTHING);
        }
        if (key.type() != AccessEntry.Type.USER) {
            Map<String, String> fields =
                    new HashMap<>(policy.find(key).map(AccessEntry::fields).orElse(Map.of()));
            fields.putAll(change.fields());
            fields.keySet().removeAll(command.removed());
            return new PutAccessEntryCommand(new AccessEntry(key, fields), Expected.ANYTHING);
        }
        if (!command.added().isEmpty() || !command.removed().isEmpty()) {
            Set<String> roles =
                    new HashSet<>(policy.user(key.name()).map(User::roles).orElse(Set.of()));
            roles.addAll(command.added());
            roles.removeAll(command.removed());
            change = change.with(User.change(key.name(), Optional.empty(), Optional.empty(), Optional.of(roles)));
        }
        return new PutAccessEntryCommand(change, Expected.SOMETHING);
    }

    /** Returns the stored entries to delete. Deleting a user also deletes what belongs to the user. */
    public List<AccessEntry.Key> deleted() {
        if (isRepeated()) {
            return List.of();
        }
        List<AccessEntry.Key> keys = new ArrayList<>();
        if (deletes()) {
            keys.add(key);
        }
        if (key.type() == AccessEntry.Type.USER && action != Action.DELETE) {
            keys.add(new AccessEntry.Key(AccessEntry.Type.DELETED_USER, key.name()));
            List<AccessRule> lock = new DeletedUser(key.name()).asRules();
            if (!policy.contains(key)
                    && policy.rulesOf(Subject.user(key.name())).containsAll(lock)) {
                lock.forEach(rule -> keys.add(rule.toEntry().key()));
            }
        }
        if (key.type() == AccessEntry.Type.USER && (action == Action.ALTER || action == Action.REGAIN)) {
            boolean setsPassword = User.of(command.change()).passwordHash().isPresent();
            (command.revocation() == Revocation.ALL ? policy.tokensKnownTo(key.name()) : policy.tokensOf(key.name()))
                    .stream()
                            .filter(token -> token.isSession() ? setsPassword : command.revocation() != Revocation.NONE)
                            .forEach(token -> keys.add(new AccessEntry.Key(AccessEntry.Type.TOKEN, token.id())));
        }
        if (action == Action.REGAIN) {
            Set<Subject> own = Set.of(Subject.user(key.name()), Subject.role(Role.ADMIN.toString()));
            policy.rules().stream()
                    .filter(rule -> !rule.allows() && rule.isAboutAdministering() && own.contains(rule.subject()))
                    .forEach(rule -> keys.add(new AccessEntry.Key(AccessEntry.Type.RULE, rule.id())));
        }
        return keys.stream().distinct().filter(policy::contains).toList();
    }

    /** @throws BrokerException if the command must be refused */
    public void check() {
        if (command.author().isPresent()) {
            requireSignedIn();
            requirePermitted(command.author().get());
            requireAdministratorLeft(command.author().get());
        }
        // Roles that were added meanwhile may have filled the field.
        stored().ifPresent(put -> put.entry().requireStorable());
    }

    /** Keeps a call that was under way when its password was reset from creating a token or setting a password. */
    public void requireSignedIn() {
        if (command.author().filter(author -> !author.isSignedIn(policy)).isPresent()) {
            throw BrokerException.of(
                    Reason.UNAUTHENTICATED, "the credentials of this call are no longer valid; sign in again");
        }
    }

    /** Keeps a demoted administrator from undoing the demotion through a lagging node, or by a call under way. */
    private void requirePermitted(Author author) {
        author.caller(policy)
                .filter(caller -> !changesOwnCredentials(author, caller.name()))
                .filter(caller -> !policy.permissionsOf(caller)
                        .allow(Operation.ADMINISTER, Resource.Kind.CLUSTER, Resource.CLUSTER.name()))
                .ifPresent(caller -> {
                    throw BrokerException.of(
                            Reason.PERMISSION_DENIED,
                            "'%s' may no longer administer cluster; ask an administrator for permission"
                                    .formatted(caller.name()),
                            Map.of(
                                    "operation",
                                    Operation.ADMINISTER.toString(),
                                    "resource",
                                    Resource.CLUSTER.toString()));
                });
    }

    private boolean changesOwnCredentials(Author author, String name) {
        Optional<AccessEntry.Key> token =
                author.credential().map(AccessEntry::key).filter(own -> own.type() == AccessEntry.Type.TOKEN);
        if (token.isPresent()) {
            return deletes() && token.get().equals(key);
        }
        return switch (key.type()) {
            case USER ->
                action == Action.ALTER
                        && key.name().equals(name)
                        && !User.setsRoles(put().entry())
                        && command.revocation() != Revocation.ALL
                        && !setsFirstPassword();
            case TOKEN ->
                (deletes() ? policy.token(key.name()) : Optional.of(AccessToken.of(command.change())))
                        .stream().allMatch(changed -> changed.owner().equals(name));
            default -> false;
        };
    }

    private boolean setsFirstPassword() {
        return User.of(command.change()).passwordHash().isPresent()
                && policy.user(key.name()).flatMap(User::passwordHash).isEmpty();
    }

    /** Of the administrators who sign in at a provider or with a certificate, mq knows just the author. */
    private void requireAdministratorLeft(Author author) {
        Optional<Caller> external = author.external();
        if (!mayRemoveAdministrator(external)) {
            return;
        }
        Administrators before = new Administrators(policy.unsortedRules());
        Administrators after = new Administrators(rulesAfter());
        boolean hadOne = external.isPresent() || canSignIn(before, policy::user, author);
        boolean hasOne =
                external.filter(caller -> staysAdministrator(caller, after)).isPresent()
                        || canSignIn(after, this::userAfter, author);
        if (hadOne && !hasOne) {
            throw BrokerException.of(
                    Reason.LAST_ADMINISTRATOR,
                    "this would leave no user who may administer the cluster; first make another user an administrator who has a password and whom the change does not affect");
        }
    }

    /**
     * Returns whether an administrator has a password, the author's token, or an unrestricted token that never expires.
     * Replicas share no clock that could tell whether any other token is still valid.
     */
    private boolean canSignIn(Administrators administrators, Function<String, Optional<User>> users, Author author) {
        Optional<AccessEntry.Key> own = author.credential().map(AccessEntry::key);
        return Stream.concat(policy.unsortedUsers().map(User::name), Stream.of(key.name()))
                        .flatMap(name -> users.apply(name).stream())
                        .anyMatch(user -> user.passwordHash().isPresent() && administrators.include(user))
                || policy.unsortedTokens()
                        .filter(token -> (token.limits().isEmpty()
                                        && token.end().isEmpty())
                                || own.equals(Optional.of(new AccessEntry.Key(AccessEntry.Type.TOKEN, token.id()))))
                        .flatMap(token -> users.apply(token.owner()).stream()
                                .map(user -> new Caller(user.name(), user.roles(), List.of(), token.providerRoles())))
                        .anyMatch(caller -> administrators.include(caller, Optional.empty()));
    }

    private boolean mayRemoveAdministrator(Optional<Caller> external) {
        return switch (key.type()) {
            case USER -> policy.contains(key) || external.map(Caller::name).equals(Optional.of(key.name()));
            case RULE ->
                (deletes() ? policy.rule(key.name()) : Optional.of(AccessRule.of(command.change())))
                        .filter(AccessRule::isAboutAdministering)
                        .isPresent();
            default -> false;
        };
    }

    private boolean staysAdministrator(Caller caller, Administrators after) {
        Optional<User> account = userAfter(caller.name());
        boolean isDeleted = deletes() && key.equals(new AccessEntry.Key(AccessEntry.Type.USER, caller.name()));
        // A user with a password cannot sign in through a provider.
        return !isDeleted && account.flatMap(User::passwordHash).isEmpty() && after.include(caller, account);
    }

    private Stream<AccessRule> rulesAfter() {
        if (key.type() != AccessEntry.Type.RULE) {
            return policy.unsortedRules();
        }
        return deletes()
                ? policy.unsortedRules().filter(rule -> !policy.rule(key.name()).equals(Optional.of(rule)))
                : Stream.concat(policy.unsortedRules(), Stream.of(AccessRule.of(command.change())));
    }

    private Optional<User> userAfter(String name) {
        if (!key.equals(new AccessEntry.Key(AccessEntry.Type.USER, name))) {
            return policy.user(name);
        }
        if (deletes()) {
            return Optional.empty();
        }
        AccessEntry entry = put().entry();
        return action == Action.ALTER
                ? policy.find(key).map(before -> User.of(before.with(entry)))
                : policy.user(name).or(() -> Optional.of(User.of(entry)));
    }
}
