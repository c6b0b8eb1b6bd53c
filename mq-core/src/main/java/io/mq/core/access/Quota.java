package io.mq.core.access;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * How much a user, or each user with a role, may use.
 *
 * @param bounds what is missing here is not limited
 */
public record Quota(Subject subject, Map<Bound, Long> bounds) {

    private static final String SUBJECT = "subject";
    private static final String NAME = "name";

    public Quota {
        bounds = Map.copyOf(bounds);
    }

    /** Empty where this quota does not limit it. */
    public OptionalLong max(Bound bound) {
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

    static Quota of(AccessEntry entry) {
        Map<String, String> fields = entry.fields();
        Map<Bound, Long> bounds = new EnumMap<>(Bound.class);
        for (Bound bound : Bound.values()) {
            String max = fields.get(bound.storedName());
            if (max != null) {
                bounds.put(bound, Long.valueOf(max));
            }
        }
        return new Quota(new Subject(Subject.Kind.valueOf(fields.get(SUBJECT)), fields.get(NAME)), bounds);
    }

    /** The more generous of both, each bound by itself: somebody has several roles to do more, not less. */
    Quota or(Quota other) {
        Map<Bound, Long> greater = new EnumMap<>(Bound.class);
        bounds.forEach((bound, max) -> other.max(bound).ifPresent(its -> greater.put(bound, Math.max(max, its))));
        return new Quota(subject, greater);
    }
}
