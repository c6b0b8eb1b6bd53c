package io.mq.core.command.group;

import io.mq.core.command.Command;
import io.mq.core.command.CommandTraits;
import io.mq.core.command.CommandTraits.QueueGrowth;
import io.mq.core.command.CommandTraits.Reserve;
import io.mq.core.command.CommandType;
import io.mq.core.command.FeatureLevels;
import io.mq.core.message.GroupSettings;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Replaces a consumer group's settings with a compare-and-set, and creates the group's record if necessary. Returns
 * whether the settings were stored.
 *
 * @param expected the settings that the caller last read; if the stored settings differ, the command does nothing
 */
public record ConfigureGroupCommand(String group, Optional<GroupSettings> expected, GroupSettings settings, long now)
        implements Command<Boolean> {

    @Override
    public CommandType type() {
        if (settings.hasLimits() || expected.filter(GroupSettings::hasLimits).isPresent()) {
            return CommandType.CONFIGURE_LIMITED_GROUP;
        }
        return settings.filter().startsWith("jms:") ? CommandType.CONFIGURE_STRICT_GROUP : CommandType.CONFIGURE_GROUP;
    }

    @Override
    public int requiredLevel() {
        return settings.retries().isUnlimited() ? FeatureLevels.RELEASE_0_5 : type().level();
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
        out.add(group).addOptional(expected, before -> before.pack(out));
        settings.pack(out);
        out.add(now);
    }

    public static ConfigureGroupCommand unpack(Unpacker in) {
        return new ConfigureGroupCommand(
                in.nextText(),
                in.nextOptional(() -> GroupSettings.unpack(in)),
                GroupSettings.unpack(in),
                in.nextLong());
    }
}
