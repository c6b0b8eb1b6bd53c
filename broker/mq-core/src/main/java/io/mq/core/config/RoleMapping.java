package io.mq.core.config;

import io.mq.core.access.Role;
import io.mq.core.access.Subject;
import io.mq.core.error.BrokerException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Maps the roles of an identity provider to mq's roles. The text form is a list of pairs, such as
 * {@code ops=operator, ops=consumer, "cn=mq,ou=groups"=admin}. Inside quotes, {@code ""} stands for a quote.
 */
public record RoleMapping(Map<String, Set<String>> byProviderRole) {

    private static final String NAME = "\\s*+(\"(?:[^\"]++|\"\")++\"|[^\",=]++)\\s*+";
    private static final Pattern PAIR = Pattern.compile(NAME + "=" + NAME + "(?:,\\s*+|$)");

    /** @throws IllegalArgumentException with a complaint that continues a sentence about the text */
    public static RoleMapping parse(String text) {
        Map<String, Set<String>> roles = new HashMap<>();
        Matcher pair = PAIR.matcher(text);
        for (int start = 0; start < text.length(); start = pair.end()) {
            Parsers.require(
                    pair.region(start, text.length()).lookingAt()
                            && !pair.group(1).isBlank(),
                    "has no pair PROVIDER-ROLE=MQ-ROLE at '%s'; put a name that contains ',' or '=' in double quotes"
                            .formatted(text.substring(start)));
            String providerRole = name(pair.group(1));
            roles.computeIfAbsent(providerRole, name -> new HashSet<>()).add(mqRole(providerRole, name(pair.group(2))));
        }
        roles.replaceAll((name, mapped) -> Set.copyOf(mapped));
        return new RoleMapping(Map.copyOf(roles));
    }

    private static String name(String written) {
        return Subject.normalized(
                written.startsWith("\"")
                        ? written.substring(1, written.length() - 1).replace("\"\"", "\"")
                        : written.strip());
    }

    /** A role that keeps the provider's name is no typing mistake, even if it resembles a built-in role. */
    private static String mqRole(String providerRole, String name) {
        Role.nearMiss(name).filter(meant -> !name.equals(providerRole)).ifPresent(meant -> {
            throw new IllegalArgumentException(
                    "maps to the unknown role '%s'; did you mean '%s'? Write one pair for each role"
                            .formatted(name, meant));
        });
        try {
            return Subject.requireValidName("'%s'".formatted(name), name);
        } catch (BrokerException e) {
            throw new IllegalArgumentException("maps to an invalid role: " + e.getMessage(), e);
        }
    }

    /** Returns the mq roles that a provider's role grants, which are none unless it is mapped. */
    public Set<String> rolesOf(String providerRole) {
        return byProviderRole.getOrDefault(Subject.normalized(providerRole), Set.of());
    }
}
