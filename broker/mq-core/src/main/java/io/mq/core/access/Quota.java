package io.mq.core.access;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The usage limits of a user or role. A role's quota applies separately to each user with that role.
 *
 * @param bounds the maximum for each kind of limit; a missing key means unlimited
 */
public record Quota(Subject subject, Map<QuotaLimit, Long> bounds) {

    private static final String SUBJECT = "subject";
    private static final String NAME = "name";

    public Quota {
        bounds = Map.copyOf(bounds);
    }

    /** Returns the maximum, or empty if this quota does not set the given limit. */
    public OptionalLong max(QuotaLimit bound) {
        Long max = bounds.get(bound);
        return max == null ? OptionalLong.empty() : OptionalLong.of(max);
    }

    public AccessEntry toEntry() {
        Map<String, String> fields = new HashMap<>();
        fields.put(SUBJECT, subject.kind().name());
        fields.put(NAME, subject.name());
        bounds.forEach((bound, max) -> fields.put(bound.storedName(), max.toString()));
        return AccessEntry.of(AccessEntry.Type.QUOTA, subject.toString(), fields);
    }

    public static Quota of(AccessEntry entry) {
        Map<String, String> fields = entry.fields();
        Map<QuotaLimit, Long> bounds = new EnumMap<>(QuotaLimit.class);
        for (QuotaLimit bound : QuotaLimit.values()) {
            String max = fields.get(bound.storedName());
            if (max != null) {
                bounds.put(bound, Long.valueOf(max));
            }
        }
        return new Quota(new Subject(Subject.Kind.valueOf(fields.get(SUBJECT)), fields.get(NAME)), bounds);
    }

    /**
     * Combines the quotas of two roles by taking the more generous value of each limit, because an additional role
     * should never restrict a user.
     */
    Quota or(Quota other) {
        Map<QuotaLimit, Long> greater = new EnumMap<>(QuotaLimit.class);
        bounds.forEach((bound, max) -> other.max(bound).ifPresent(its -> greater.put(bound, Math.max(max, its))));
        return new Quota(subject, greater);
    }
}
