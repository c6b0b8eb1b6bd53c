package io.mq.core.command.legacy;

import io.mq.core.command.Fields;
import io.mq.core.command.topic.AlterTopicCommand;
import io.mq.core.command.topic.CreateTopicCommand;
import io.mq.core.command.topic.PutTopicCommand;
import io.mq.core.command.topic.TopicFields;
import io.mq.core.command.topic.TopicFields.Layout;
import io.mq.core.message.topic.Placement;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Function;

/** Reads the topic commands whose settings are in the {@linkplain TopicFields fixed layouts} of mq 0.4.0 and earlier. */
public final class LegacyTopicCommands {

    private LegacyTopicCommands() {}

    public static CreateTopicCommand createFirst(ByteBuffer source) {
        return new CreateTopicCommand(
                Fields.text(source), source.getInt(), firstConfig(source), source.getInt(), Fields.time(source));
    }

    public static CreateTopicCommand createInOneShard(ByteBuffer source) {
        return new CreateTopicCommand(
                Fields.text(source),
                source.getInt(),
                config(source, Layout.BASIC),
                source.getInt(),
                Fields.time(source));
    }

    public static Function<ByteBuffer, CreateTopicCommand> create(Layout layout) {
        return source -> new CreateTopicCommand(
                Fields.text(source),
                source.getInt(),
                config(source, layout),
                source.getInt(),
                Fields.time(source),
                source.getInt());
    }

    public static AlterTopicCommand alterFirst(ByteBuffer source) {
        return new AlterTopicCommand(source.getInt(), source.getInt(), firstConfig(source));
    }

    public static Function<ByteBuffer, AlterTopicCommand> alter(Layout layout) {
        return source -> new AlterTopicCommand(source.getInt(), source.getInt(), config(source, layout));
    }

    public static PutTopicCommand putWithoutPlacement(ByteBuffer source) {
        return new PutTopicCommand(topic(source, Layout.BASIC));
    }

    public static Function<ByteBuffer, PutTopicCommand> put(Layout layout) {
        return source ->
                new PutTopicCommand(topic(source, layout).with(Placement.fromBytes(Fields.bytes(source))), true);
    }

    private static Topic topic(ByteBuffer source, Layout layout) {
        return new Topic(
                source.getInt(),
                Fields.text(source),
                source.getInt(),
                config(source, layout),
                source.getInt(),
                Fields.time(source),
                source.getInt());
    }

    private static TopicConfig config(ByteBuffer source, Layout layout) {
        TopicConfig first = firstConfig(source);
        Optional<Boolean> validates =
                Optional.of(source.get()).filter(flag -> flag != 0).map(flag -> flag == 2);
        byte[] extended = new byte[layout.extendedBytes()];
        source.get(extended);
        return first.withOptional(TopicSetting.VALIDATE_COMPRESSED, validates)
                .plus(TopicFields.extendedFromBytes(extended));
    }

    /** Reads the original layout, which lacks {@code validate_compressed}. */
    private static TopicConfig firstConfig(ByteBuffer source) {
        long retentionMillis = source.getLong();
        long retentionBytes = source.getLong();
        int messageBytesMax = source.getInt();
        return new TopicConfig(
                retentionMillis == 0 ? Optional.empty() : Optional.of(Duration.ofMillis(retentionMillis)),
                retentionBytes == 0 ? OptionalLong.empty() : OptionalLong.of(retentionBytes),
                messageBytesMax == 0 ? OptionalInt.empty() : OptionalInt.of(messageBytesMax),
                Optional.empty());
    }
}
