package io.mq.core.message.group;

import io.mq.core.error.BrokerException;
import io.mq.core.message.Bounds;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** The settings of a consumer group. Immutable. {@link GroupSetting} declares the settings. */
public final class GroupSettings {

    public static final int PREFETCH_MAX = 100_000;
    public static final GroupSettings DEFAULTS = new GroupSettings(new TreeMap<>());

    /** A partial update of the settings. Its values are checked when it is applied. Immutable. */
    public static final class Change {

        public static final Change NONE = new Change(new TreeMap<>());

        private final SortedMap<Integer, Object> values;

        private Change(SortedMap<Integer, Object> values) {
            this.values = values;
        }

        /** @param requested returns a setting's new value, of the setting's type, or empty to leave it unchanged */
        public static Change from(Function<GroupSetting<?>, Optional<?>> requested) {
            SortedMap<Integer, Object> values = new TreeMap<>();
            for (GroupSetting<?> setting : GroupSetting.all()) {
                requested.apply(setting).ifPresent(value -> values.put(setting.tag(), setting.cast(value)));
            }
            return new Change(values);
        }

        public <T> Change with(GroupSetting<T> setting, T value) {
            SortedMap<Integer, Object> copy = new TreeMap<>(values);
            copy.put(setting.tag(), value);
            return new Change(copy);
        }

        public <T> Optional<T> find(GroupSetting<T> setting) {
            return Optional.ofNullable(setting.cast(values.get(setting.tag())));
        }

        public Optional<String> filter() {
            return find(GroupSetting.FILTER);
        }

        public boolean statesKind() {
            return values.containsKey(GroupSetting.KIND.tag());
        }

        /** Returns whether the change includes a setting that only queue groups have. */
        public boolean isForQueues() {
            return settingsIn(values).anyMatch(GroupSetting::isForQueues);
        }
    }

    /** The checked values by tag. It holds no defaults, so that equal settings have equal maps. */
    private final Map<Integer, Object> values;

    // Built once, because each delivery reads them.
    private final RetryPolicy retries;
    private final DeliveryLimits limits;

    private GroupSettings(SortedMap<Integer, Object> unchecked) {
        Map<Integer, Object> checked = new HashMap<>();
        settingsIn(unchecked).forEach(setting -> {
            Object value = setting.checked(unchecked.get(setting.tag()));
            if (!Objects.equals(value, setting.defaultValue())) {
                checked.put(setting.tag(), value);
            }
        });
        values = Map.copyOf(checked);
        retries = new RetryPolicy(
                get(GroupSetting.MAX_ATTEMPTS),
                get(GroupSetting.BACKOFF),
                get(GroupSetting.BACKOFF_MAX),
                get(GroupSetting.AFTER_LAST_ATTEMPT),
                get(GroupSetting.BRAKE_PERCENT));
        limits = new DeliveryLimits(
                get(GroupSetting.RATE_LIMIT),
                get(GroupSetting.CONCURRENCY_LIMIT),
                Optional.ofNullable(get(GroupSetting.PAUSE)));
    }

    private static Stream<GroupSetting<?>> settingsIn(Map<Integer, Object> values) {
        return values.keySet().stream().map(GroupSetting.FIELDS::of);
    }

    public static Duration requireLease(String field, Duration lease) {
        return Bounds.require(field, lease, Duration.ofMillis(100), Duration.ofHours(12), "100ms to 12h");
    }

    /** Returns the group's value, or the default. */
    public <T> T get(GroupSetting<T> setting) {
        Object value = values.get(setting.tag());
        return value == null ? setting.defaultValue() : setting.cast(value);
    }

    public GroupRecord.Kind kind() {
        return get(GroupSetting.KIND);
    }

    public String filter() {
        return get(GroupSetting.FILTER);
    }

    public Duration lease() {
        return get(GroupSetting.LEASE);
    }

    public Optional<Duration> timeLimit() {
        return Optional.of(get(GroupSetting.TIME_LIMIT)).filter(limit -> !limit.isZero());
    }

    public int prefetch() {
        return get(GroupSetting.PREFETCH);
    }

    public RetryPolicy retries() {
        return retries;
    }

    public DeliveryLimits limits() {
        return limits;
    }

    public boolean isQueue() {
        return kind() == GroupRecord.Kind.QUEUE;
    }

    /** Returns whether a setting that only queue groups have differs from its default. */
    public boolean hasQueueSettings() {
        return settingsIn(values).anyMatch(GroupSetting::isForQueues);
    }

    /** Returns the highest feature level of the settings that differ from their defaults, or 0 if none does. */
    public int level() {
        return settingsIn(values).mapToInt(GroupSetting::level).max().orElse(0);
    }

    public GroupSettings asQueue() {
        return with(GroupSetting.KIND, GroupRecord.Kind.QUEUE);
    }

    public GroupSettings withFilter(String other) {
        return with(GroupSetting.FILTER, other);
    }

    public GroupSettings withPause(Optional<GroupPause> pause) {
        return with(GroupSetting.PAUSE, pause.orElse(null));
    }

    public GroupSettings withLimits(DeliveryLimits other) {
        return with(Change.NONE
                .with(GroupSetting.RATE_LIMIT, other.rate())
                .with(GroupSetting.CONCURRENCY_LIMIT, other.concurrency())
                .with(GroupSetting.PAUSE, other.pause().orElse(null)));
    }

    public <T> GroupSettings with(GroupSetting<T> setting, T value) {
        return with(Change.NONE.with(setting, value));
    }

    /** Returns a changed copy, or throws a {@link BrokerException} if the result is invalid. */
    public GroupSettings with(Change change) {
        SortedMap<Integer, Object> changed = new TreeMap<>(values);
        changed.putAll(change.values);
        return new GroupSettings(changed);
    }

    /** Writes the settings that differ from their defaults as tagged fields. */
    public void pack(Packer out) {
        GroupSetting.FIELDS.pack(out, new TreeMap<>(values));
    }

    public static GroupSettings unpack(Unpacker in) {
        return new GroupSettings(GroupSetting.FIELDS.unpack(in));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof GroupSettings that && values.equals(that.values);
    }

    @Override
    public int hashCode() {
        return values.hashCode();
    }

    @Override
    public String toString() {
        return "GroupSettings" + GroupSetting.FIELDS.describe(new TreeMap<>(values));
    }
}
