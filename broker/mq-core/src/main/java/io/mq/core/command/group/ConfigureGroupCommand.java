package io.mq.core.command.group;

import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.CommandTraits.QueueGrowth;
import io.mq.core.command.CommandTraits.Reserve;
import io.mq.core.command.CommandType;
import io.mq.core.command.FeatureLevels;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import io.mq.core.message.group.GroupSettings;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Replaces a consumer group's settings with a compare-and-set, and creates the group's record if necessary. Returns
 * whether the settings were stored.
 *
 * @param expected the settings that the caller last read; if the stored settings differ, the command does nothing
 * @param isTagged whether the command, and the checkpoint row that it writes, have tagged fields; if false, they have
 *     the oldest layout that holds the settings
 */
public record ConfigureGroupCommand(
        String group, Optional<GroupSettings> expected, GroupSettings settings, long now, boolean isTagged)
        implements Command<Boolean> {

    public ConfigureGroupCommand {
        isTagged |= StoredGroupSettings.needsTags(settings)
                || expected.filter(StoredGroupSettings::needsTags).isPresent();
    }

    public ConfigureGroupCommand(String group, Optional<GroupSettings> expected, GroupSettings settings, long now) {
        this(group, expected, settings, now, false);
    }

    public StoredGroupSettings stored() {
        return new StoredGroupSettings(settings, isTagged);
    }

    @Override
    public CommandType type() {
        if (isTagged) {
            return CommandType.CONFIGURE_TAGGED_GROUP;
        }
        if (settings.hasLimits() || expected.filter(GroupSettings::hasLimits).isPresent()) {
            return CommandType.CONFIGURE_LIMITED_GROUP;
        }
        return settings.filter().startsWith("jms:") ? CommandType.CONFIGURE_STRICT_GROUP : CommandType.CONFIGURE_GROUP;
    }

    @Override
    public int levelOfValues() {
        int level = settings.level();
        return settings.retries().isUnlimited() ? Math.max(level, FeatureLevels.RELEASE_0_5) : level;
    }

    @Override
    public CommandTraits traits() {
        return new CommandTraits(
                List.of(),
                budget -> budget.reserveGroupSettings(expected, settings),
                QueueGrowth.NONE,
                Reserve.IF_SMALL,
                OptionalLong.empty());
    }

    @Override
    public void pack(Packer out) {
        out.add(group).addOptional(expected, before -> new StoredGroupSettings(before, isTagged).pack(out));
        stored().pack(out);
        out.add(now);
    }

    public static ConfigureGroupCommand unpack(Unpacker in) {
        String group = in.nextText();
        Optional<GroupSettings> expected =
                in.nextOptional(() -> StoredGroupSettings.unpack(in).settings());
        StoredGroupSettings stored = StoredGroupSettings.unpack(in);
        return new ConfigureGroupCommand(group, expected, stored.settings(), in.nextLong(), stored.isTagged());
    }
}
