package io.mq.core.command.group;

import io.mq.core.command.FeatureLevels;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import io.mq.core.message.group.DeliveryLimits;
import io.mq.core.message.group.GroupRecord;
import io.mq.core.message.group.GroupSetting;
import io.mq.core.message.group.GroupSettings;
import io.mq.core.message.group.RetryPolicy;

/**
 * A group's settings with their layout in a command or a checkpoint. Each layout starts with a text that identifies it.
 * Nothing may be added to the two fixed layouts.
 *
 * <pre>
 * layout        level  text              followed by
 * fixed         6      "LOG" or "QUEUE"  filter, lease, prefetch, retry policy
 * fixed limits  9      "LIMITS"          rate, concurrency, pause, and the fixed layout
 * tagged        10     ""                tagged fields
 * </pre>
 *
 * @param isTagged false for the oldest layout that holds the settings
 */
public record StoredGroupSettings(GroupSettings settings, boolean isTagged) {

    private static final String TAGGED = "";
    private static final String LIMITS = "LIMITS";

    public StoredGroupSettings {
        isTagged |= needsTags(settings);
    }

    static boolean needsTags(GroupSettings settings) {
        return settings.level() > FeatureLevels.RELEASE_0_5;
    }

    public void pack(Packer out) {
        if (isTagged) {
            settings.pack(out.add(TAGGED));
            return;
        }
        if (settings.hasLimits()) {
            settings.limits().pack(out.add(LIMITS));
        }
        out.add(settings.kind().name())
                .add(settings.filter())
                .add(settings.lease())
                .add(settings.prefetch());
        settings.retries().pack(out);
    }

    public static StoredGroupSettings unpack(Unpacker in) {
        String first = in.nextText();
        return first.equals(TAGGED)
                ? new StoredGroupSettings(GroupSettings.unpack(in), true)
                : new StoredGroupSettings(unpackFixed(first, in), false);
    }

    private static GroupSettings unpackFixed(String first, Unpacker in) {
        if (first.equals(LIMITS)) {
            DeliveryLimits limits = DeliveryLimits.unpack(in);
            return unpackFixed(in.nextText(), in).withLimits(limits);
        }
        GroupSettings.Change start = GroupSettings.Change.NONE
                .with(GroupSetting.KIND, GroupRecord.Kind.valueOf(first))
                .with(GroupSetting.FILTER, in.nextText())
                .with(GroupSetting.LEASE, in.nextDuration())
                .with(GroupSetting.PREFETCH, in.nextInt());
        RetryPolicy retries = RetryPolicy.unpack(in);
        return GroupSettings.DEFAULTS.with(start.with(GroupSetting.MAX_ATTEMPTS, retries.shownMaxAttempts())
                .with(GroupSetting.BACKOFF, retries.backoff())
                .with(GroupSetting.BACKOFF_MAX, retries.backoffMax())
                .with(GroupSetting.AFTER_LAST_ATTEMPT, retries.afterLastAttempt())
                .with(GroupSetting.BRAKE_PERCENT, retries.brakePercent()));
    }
}
