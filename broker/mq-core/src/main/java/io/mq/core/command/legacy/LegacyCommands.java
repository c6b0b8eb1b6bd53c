package io.mq.core.command.legacy;

import static java.util.Map.entry;

import io.mq.core.command.Command;
import io.mq.core.command.Fields;
import io.mq.core.command.access.PutAccessEntryCommand;
import io.mq.core.command.group.ConfigureGroupCommand;
import io.mq.core.command.legacy.LegacySettings.TopicLayout;
import io.mq.core.command.log.AppendCommand;
import io.mq.core.command.log.DeleteSettledCommand;
import io.mq.core.command.queue.LeaseCommand;
import io.mq.core.command.topic.AlterTopicCommand;
import io.mq.core.command.topic.CreateTopicCommand;
import io.mq.core.command.topic.PutTopicCommand;
import io.mq.core.command.transaction.PrepareCommand;
import io.mq.core.command.transaction.TransactCommand;
import io.mq.core.message.Unpacker;
import io.mq.core.message.topic.Placement;
import io.mq.core.message.topic.Topic;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The command types that mq no longer writes. Each is read as the current command with the same effect. */
public final class LegacyCommands {

    /** The readers, by type number. */
    public static final Map<Integer, Function<ByteBuffer, Command<?>>> READERS = Map.ofEntries(
            entry(3, source -> createTopic(source, TopicLayout.FIRST, false)),
            entry(12, source -> createTopic(source, TopicLayout.BASIC, false)),
            entry(14, source -> createTopic(source, TopicLayout.BASIC, true)),
            entry(60, source -> createTopic(source, TopicLayout.LIFETIME, true)),
            entry(75, source -> createTopic(source, TopicLayout.TIERED, true)),
            entry(109, source -> createTopic(source, TopicLayout.DELETE_SETTLED, true)),
            entry(4, source -> alterTopic(source, TopicLayout.FIRST)),
            entry(13, source -> alterTopic(source, TopicLayout.BASIC)),
            entry(61, source -> alterTopic(source, TopicLayout.LIFETIME)),
            entry(76, source -> alterTopic(source, TopicLayout.TIERED)),
            entry(110, source -> alterTopic(source, TopicLayout.DELETE_SETTLED)),
            entry(15, source -> putTopic(source, TopicLayout.BASIC, false)),
            entry(42, source -> putTopic(source, TopicLayout.BASIC, true)),
            entry(62, source -> putTopic(source, TopicLayout.LIFETIME, true)),
            entry(77, source -> putTopic(source, TopicLayout.TIERED, true)),
            entry(111, source -> putTopic(source, TopicLayout.DELETE_SETTLED, true)),
            entry(50, source -> configureGroup(new Unpacker(source))),
            entry(100, source -> configureGroup(new Unpacker(source))), // with a filter in the strict dialect
            entry(63, source -> configureGroup(new Unpacker(source))), // with delivery limits
            entry(51, source -> LeaseCommand.unpack(new Unpacker(source), List::of)), // without choices
            entry(108, source -> deleteSettled(new Unpacker(source))), // without skips

            // These have the layouts of the current types. Their numbers only stood for a higher feature level.
            entry(30, AppendCommand::read), // an encrypted batch
            entry(22, PutAccessEntryCommand::read), // a large entry
            entry(67, source -> TransactCommand.unpack(new Unpacker(source))), // with deduplication ids
            entry(68, source -> PrepareCommand.unpack(new Unpacker(source))));

    private LegacyCommands() {}

    private static CreateTopicCommand createTopic(ByteBuffer source, TopicLayout layout, boolean hasShards) {
        return new CreateTopicCommand(
                Fields.text(source),
                source.getInt(),
                LegacySettings.ofTopic(source, layout),
                source.getInt(),
                Fields.time(source),
                hasShards ? source.getInt() : 1);
    }

    private static AlterTopicCommand alterTopic(ByteBuffer source, TopicLayout layout) {
        return new AlterTopicCommand(source.getInt(), source.getInt(), LegacySettings.ofTopic(source, layout));
    }

    private static PutTopicCommand putTopic(ByteBuffer source, TopicLayout layout, boolean hasPlacement) {
        Topic topic = new Topic(
                source.getInt(),
                Fields.text(source),
                source.getInt(),
                LegacySettings.ofTopic(source, layout),
                source.getInt(),
                Fields.time(source),
                source.getInt());
        return new PutTopicCommand(hasPlacement ? topic.with(Placement.fromBytes(Fields.bytes(source))) : topic);
    }

    private static ConfigureGroupCommand configureGroup(Unpacker in) {
        return new ConfigureGroupCommand(
                in.nextText(),
                in.nextOptional(() -> LegacySettings.ofGroup(in.nextText(), in)),
                LegacySettings.ofGroup(in.nextText(), in),
                in.nextLong());
    }

    private static DeleteSettledCommand deleteSettled(Unpacker in) {
        return new DeleteSettledCommand(in.nextPartition(), in.nextLong());
    }
}
