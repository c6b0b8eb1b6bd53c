package io.mq.core.access;

import java.util.Map;

/**
 * Allows or denies a permission to a user or role, for example {@code allow user:alice publish topic:orders.*}. A deny
 * rule overrides any allow rule.
 */
public record AccessRule(boolean allows, Subject subject, Permission permission) {

    private static final int ID_CHARS = 16;

    private static final String EFFECT = "effect";
    private static final String ALLOW = "allow";
    private static final String DENY = "deny";
    private static final String SUBJECT = "subject";
    private static final String NAME = "name";
    private static final String PERMISSION = "permission";

    /** Returns an id derived from the rule's text, so that adding the same rule twice stores it only once. */
    public String id() {
        return AccessToken.hash(toString()).substring(0, ID_CHARS);
    }

    public AccessEntry toEntry() {
        return AccessEntry.of(
                AccessEntry.Type.RULE,
                id(),
                Map.of(
                        EFFECT,
                        allows ? ALLOW : DENY,
                        SUBJECT,
                        subject.kind().name(),
                        NAME,
                        subject.name(),
                        PERMISSION,
                        permission.toString()));
    }

    public boolean isAboutAdministering() {
        return permission.covers(Operation.ADMINISTER, Resource.Kind.CLUSTER, Resource.CLUSTER.name());
    }

    public static AccessRule of(AccessEntry entry) {
        Map<String, String> fields = entry.fields();
        return new AccessRule(
                fields.get(EFFECT).equals(ALLOW),
                new Subject(Subject.Kind.valueOf(fields.get(SUBJECT)), fields.get(NAME)),
                Permission.parse(fields.get(PERMISSION)));
    }

    @Override
    public String toString() {
        return "%s %s %s".formatted(allows ? ALLOW : DENY, subject, permission);
    }
}
