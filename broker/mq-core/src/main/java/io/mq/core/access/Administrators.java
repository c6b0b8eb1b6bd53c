package io.mq.core.access;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Tells who may administer the cluster, for a set of rules that need not be stored yet. */
public final class Administrators {

    private final Set<Subject> allowed = new HashSet<>(Set.of(Subject.role(Role.ADMIN.toString())));
    private final Set<Subject> denied = new HashSet<>();

    public Administrators(Stream<AccessRule> rules) {
        rules.filter(AccessRule::isAboutAdministering)
                .forEach(rule -> (rule.allows() ? allowed : denied).add(rule.subject()));
    }

    public boolean include(User user) {
        return include(Caller.of(user), Optional.empty());
    }

    /** @param account the mq user of the caller's name, which adds its roles */
    public boolean include(Caller caller, Optional<User> account) {
        List<Subject> subjects = Stream.of(
                        Stream.of(Subject.user(caller.name())),
                        roles(caller.roles()),
                        roles(account.map(User::roles).orElse(Set.of())))
                .flatMap(each -> each)
                .toList();
        return subjects.stream().anyMatch(allowed::contains)
                && Stream.concat(subjects.stream(), roles(caller.denyOnlyRoles()))
                        .noneMatch(denied::contains);
    }

    private static Stream<Subject> roles(Collection<String> names) {
        return names.stream().map(Subject::role);
    }
}
