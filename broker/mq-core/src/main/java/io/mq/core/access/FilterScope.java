package io.mq.core.access;

import java.time.Instant;
import java.util.Map;

/**
 * The topics to which a consumer group's filter may be applied. When a user sets a filter, the scope records which
 * topics the user may consume at that moment. No scope is stored if the user may consume every topic.
 */
public record FilterScope(String group, TopicScope topics, Instant setAt) {

    private static final String ALLOWED = "allowed";
    private static final String DENIED = "denied";
    private static final String LIMITS = "limits";
    private static final String SET_AT = "set_at";

    public AccessEntry toEntry() {
        return AccessEntry.of(
                AccessEntry.Type.FILTER_SCOPE,
                group,
                Map.of(
                        ALLOWED, String.join("\n", topics.allowed()),
                        DENIED, String.join("\n", topics.denied()),
                        LIMITS, String.join("\n", topics.limits()),
                        SET_AT, Long.toString(setAt.toEpochMilli())));
    }

    static FilterScope of(AccessEntry entry) {
        Map<String, String> fields = entry.fields();
        return new FilterScope(
                entry.key().name(),
                new TopicScope(
                        fields.get(ALLOWED).lines().toList(),
                        fields.get(DENIED).lines().toList(),
                        fields.get(LIMITS).lines().toList()),
                Instant.ofEpochMilli(Long.parseLong(fields.get(SET_AT))));
    }
}
