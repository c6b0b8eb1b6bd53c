package io.mq.core.command;

import io.mq.core.message.GroupSettings;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import java.util.Optional;

/**
 * Replaces a consumer group's settings with a compare-and-set, and creates the group's record if necessary. Returns
 * whether the settings were stored.
 *
 * @param expected the settings that the caller last read; if the stored settings differ, the command does nothing
 */
public record ConfigureGroupCommand(String group, Optional<GroupSettings> expected, GroupSettings settings, long now)
        implements PackedCommand<Boolean> {

    @Override
    public CommandType type() {
        return settings.filter().startsWith("jms:") ? CommandType.CONFIGURE_STRICT_GROUP : CommandType.CONFIGURE_GROUP;
    }

    @Override
    public void pack(Packer out) {
        out.add(group).addOptional(expected, before -> before.pack(out));
        settings.pack(out);
        out.add(now);
    }

    static ConfigureGroupCommand unpack(Unpacker in) {
        return new ConfigureGroupCommand(
                in.nextText(),
                in.nextOptional(() -> GroupSettings.unpack(in)),
                GroupSettings.unpack(in),
                in.nextLong());
    }
}
