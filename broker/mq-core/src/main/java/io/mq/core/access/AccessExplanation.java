package io.mq.core.access;

import io.mq.core.access.Permissions.Decision;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Why an operation is allowed or denied.
 *
 * @param rule the deciding rule; empty if no rule matches, or if the token's limits exclude the operation
 * @param note what else decides, or what the answer could not take into account
 */
public record AccessExplanation(boolean isAllowed, Optional<AccessRule> rule, Optional<String> note) {

    public static AccessExplanation of(AccessPolicy policy, Caller caller, Operation operation, Resource resource) {
        Permissions permissions = policy.permissionsOf(caller);
        Decision decision = permissions.decide(operation, resource);
        if (decision.rule().isEmpty() && !permissions.isWithinLimits(operation, resource.kind(), resource.name())) {
            return new AccessExplanation(
                    false, Optional.empty(), Optional.of("the operation is outside the token's scope"));
        }
        return new AccessExplanation(
                decision.isAllowed(),
                decision.rule(),
                decision.rule().isPresent() ? Optional.empty() : permissions.explainOwnNames(operation, resource));
    }

    /**
     * @param providerRoles the user's roles as an identity provider names them; empty if they are not known
     * @param mapping returns the roles that one of them grants
     */
    public static AccessExplanation of(
            AccessPolicy policy,
            String name,
            Set<String> providerRoles,
            Function<String, Set<String>> mapping,
            Operation operation,
            Resource resource) {
        if (policy.isDeleted(name)) {
            return new AccessExplanation(
                    false, Optional.empty(), Optional.of("this user was deleted, and cannot sign in"));
        }
        Optional<User> user = policy.user(name);
        boolean hasPassword = user.flatMap(User::passwordHash).isPresent();
        Set<String> external = hasPassword ? Set.of() : providerRoles;
        Set<String> roles = new HashSet<>();
        external.forEach(role -> roles.addAll(mapping.apply(role)));
        Caller caller = new Caller(name, roles, List.of(), external).withRolesOf(user);
        AccessExplanation explanation = of(policy, caller, operation, resource);
        if (hasPassword && !providerRoles.isEmpty()) {
            return explanation.noting("this user has a password, and so gets no roles from an identity provider");
        }
        if (!hasPassword && providerRoles.isEmpty()) {
            return explanation.noting((user.isEmpty() ? "mq has no user of this name, and" : "mq")
                    + " cannot tell which roles an identity provider gives this user. They may allow or deny more;"
                    + " name them as provider roles to include them");
        }
        List<String> unmapped = external.stream()
                .filter(role -> mapping.apply(role).isEmpty())
                .sorted()
                .toList();
        return unmapped.isEmpty()
                ? explanation
                : explanation.noting(
                        "mq.access.jwt.roles does not map %s, so only deny rules apply".formatted(unmapped));
    }

    private AccessExplanation noting(String text) {
        return new AccessExplanation(
                isAllowed,
                rule,
                Optional.of(note.map(first -> first + "; " + text).orElse(text)));
    }
}
