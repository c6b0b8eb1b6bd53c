package io.mq.core.message.group;

import java.time.Duration;
import java.util.stream.Stream;

/** Builds a {@link GroupSettings.Change}. A setting that is omitted or null stays as it is. */
public final class GroupChange {

    private GroupSettings.Change change = GroupSettings.Change.NONE;

    /** Returns a queue group's settings in which this setting does not have its default. */
    public static <T> GroupSettings sample(GroupSetting<T> setting) {
        Stream<?> candidates = setting.type().isEnum()
                ? Stream.of(setting.type().getEnumConstants())
                : Stream.of(Duration.ofMinutes(2), 7, 7L, 0.5, true, false, "a = 1");
        T value = candidates
                .filter(setting.type()::isInstance)
                .map(setting.type()::cast)
                .filter(candidate -> !candidate.equals(setting.defaultValue()))
                .findFirst()
                .orElseThrow(() -> new AssertionError("add a candidate value for " + setting.name()));
        return GroupSettings.DEFAULTS.asQueue().with(setting, value);
    }

    public GroupChange kind(GroupRecord.Kind value) {
        return set(GroupSetting.KIND, value);
    }

    public GroupChange filter(String value) {
        return set(GroupSetting.FILTER, value);
    }

    public GroupChange maxAttempts(Integer value) {
        return set(GroupSetting.MAX_ATTEMPTS, value);
    }

    public GroupChange afterLastAttempt(RetryPolicy.AfterLastAttempt value) {
        return set(GroupSetting.AFTER_LAST_ATTEMPT, value);
    }

    public GroupChange limits(double rate, int concurrency) {
        return set(GroupSetting.RATE_LIMIT, rate).set(GroupSetting.CONCURRENCY_LIMIT, concurrency);
    }

    private <T> GroupChange set(GroupSetting<T> setting, T value) {
        if (value != null) {
            change = change.with(setting, value);
        }
        return this;
    }

    public GroupSettings.Change build() {
        return change;
    }
}
