package io.mq.core.session;

import io.mq.core.access.AccessEntry;
import io.mq.core.access.AccessPolicy;
import io.mq.core.access.AccessRule;
import io.mq.core.access.AccessToken;
import io.mq.core.access.Quota;
import io.mq.core.access.Subject;
import io.mq.core.access.User;
import io.mq.core.command.access.AccessEdit;
import io.mq.core.command.access.EditAccessEntryCommand;
import io.mq.core.command.access.EditAccessEntryCommand.Action;
import io.mq.core.command.access.PutAccessEntryCommand;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Describes a change of a user, token, rule or quota for the audit log, without hashes or secrets. */
final class AccessDetails {

    private AccessDetails() {}

    /** Must be called before the change. Never empty: old values from a replica cannot prove that nothing changes. */
    static Detail of(EditAccessEntryCommand command, AccessPolicy policy) {
        AccessEntry.Key key = command.change().key();
        AccessEdit edit = command.against(policy);
        Optional<AccessEntry> before = policy.find(key);
        Optional<AccessEntry> after = edit.stored().map(PutAccessEntryCommand::entry);
        Optional<AccessEntry> either = after.or(() -> before);
        Detail detail = switch (key.type()) {
            case USER -> ofUser(command, edit, policy);
            case TOKEN ->
                either.map(AccessToken::of).map(AccessDetails::ofToken).orElse(Detail.EMPTY);
            case RULE ->
                either.map(rule -> Detail.of("rule", AccessRule.of(rule))).orElse(Detail.EMPTY);
            default -> Detail.changed(limits(before), limits(after));
        };
        return detail.isEmpty() ? Detail.of("no value changed") : detail;
    }

    private static Detail ofUser(EditAccessEntryCommand command, AccessEdit edit, AccessPolicy policy) {
        String name = command.change().key().name();
        Optional<User> before = policy.user(name);
        if (command.action() == Action.DELETE || command.action() == Action.FORGET) {
            return before.map(user -> ofDeletion(user, policy))
                    .orElse(Detail.EMPTY)
                    .and(Detail.of(command.action() == Action.DELETE ? "name locked out" : "name freed"));
        }
        AccessEntry change = edit.stored().orElseThrow().entry();
        User after = User.of(before.map(user -> user.toEntry().with(change)).orElse(change));
        boolean hadPassword = before.flatMap(User::passwordHash).isPresent();
        List<AccessToken> ended = edit.deleted().stream()
                .flatMap(key -> policy.token(key.name()).stream())
                .toList();
        return (before.isEmpty()
                        ? Detail.of("roles", roles(after))
                        : Detail.changed("roles", roles(before.get()), roles(after)))
                .and(Detail.of(hadPassword ? "password changed" : "password set")
                        .onlyIf(User.of(change).passwordHash().isPresent()))
                .and(ofEnded(ended))
                .and(Detail.of("name no longer locked out").onlyIf(policy.isDeleted(name)));
    }

    private static Detail ofDeletion(User user, AccessPolicy policy) {
        Subject subject = Subject.user(user.name());
        List<String> rules = policy.rulesOf(subject).stream()
                .map(AccessRule::toString)
                .sorted()
                .toList();
        Map<String, Long> quota = limits(policy.quota(subject).map(Quota::toEntry));
        return Detail.of("roles", roles(user))
                .and(Detail.of("rules deleted", rules).onlyIf(!rules.isEmpty()))
                .and(Detail.of("quota deleted", quota.entrySet()).onlyIf(!quota.isEmpty()))
                .and(ofEnded(policy.tokensOf(user.name())));
    }

    private static Detail ofEnded(List<AccessToken> tokens) {
        long sessions = tokens.stream().filter(AccessToken::isSession).count();
        List<String> revoked = tokens.stream()
                .filter(token -> !token.isSession())
                .map(token -> "%s (%s)".formatted(token.id(), token.label()))
                .toList();
        return Detail.of("sessions ended", sessions)
                .onlyIf(sessions > 0)
                .and(Detail.of("tokens revoked", revoked).onlyIf(!revoked.isEmpty()));
    }

    private static Detail ofToken(AccessToken token) {
        return Detail.of("owner", token.owner())
                .and("label", token.label())
                .and("expires", token.end().map(Object::toString).orElse("never"))
                .and("limits", token.limits())
                .and(Detail.of("console session").onlyIf(token.isSession()));
    }

    private static Set<String> roles(User user) {
        return new TreeSet<>(user.roles());
    }

    private static Map<String, Long> limits(Optional<AccessEntry> quota) {
        Map<String, Long> limits = new TreeMap<>();
        quota.ifPresent(entry -> Quota.of(entry).bounds().forEach((limit, max) -> limits.put(limit.storedName(), max)));
        return limits;
    }
}
