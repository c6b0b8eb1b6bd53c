package io.mq.core.command.topic;

import io.mq.core.command.FeatureLevels;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;

/**
 * Encodes a topic's settings. From {@link FeatureLevels#RELEASE_0_5}, commands hold them as
 * {@linkplain TopicConfig#pack tagged fields}. Lower levels use these fixed fields, to which nothing may be added:
 *
 * <pre>
 * part      field                bytes  unset
 * basic     retention (ms)       8      0
 *           retention_bytes      8      0
 *           message_bytes_max    4      0
 *           validate_compressed  1      0       1 is no, 2 is yes
 * extended  ttl (ms)             8      -1      this part is big-endian
 *           keep_unsettled       1      -1
 *           local_retention (ms) 8      -1
 *           delete_settled       1
 * </pre>
 */
public final class TopicFields {

    /** The encodings of the settings. Each fixed layout has more of the extended part than the one before it. */
    public enum Layout {
        BASIC(0),
        LIFETIME(9),
        TIERED(17),
        DELETE_SETTLED(18),
        TAGGED(0);

        private final int extendedBytes;

        Layout(int extendedBytes) {
            this.extendedBytes = extendedBytes;
        }

        public int extendedBytes() {
            return extendedBytes;
        }

        /** Returns {@link #TAGGED} if that is requested, and otherwise the oldest layout that holds the settings. */
        static Layout of(TopicConfig config, boolean isTagged) {
            if (isTagged || config.level() > FeatureLevels.RELEASE_0_4) {
                return TAGGED;
            }
            if (config.get(TopicSetting.DELETE_SETTLED).isPresent()) {
                return DELETE_SETTLED;
            }
            if (config.localRetention().isPresent()) {
                return TIERED;
            }
            return extended(config).isEmpty() ? BASIC : LIFETIME;
        }
    }

    /** Starts an extended part that has tagged fields. A TTL is too small to start with this byte. */
    private static final byte TAGGED_MARK = 0x7F;

    private TopicFields() {}

    static void put(Packer out, TopicConfig config, boolean isTagged) {
        Layout layout = Layout.of(config, isTagged);
        if (layout == Layout.TAGGED) {
            config.pack(out);
            return;
        }
        out.addInt64(config.retention().map(Duration::toMillis).orElse(0L))
                .addInt64(config.retentionBytes().orElse(0L))
                .addInt32(config.messageBytesMax().orElse(0))
                .addInt8(config.validateCompressed()
                        .map(yes -> yes ? 2 : 1)
                        .orElse(0)
                        .byteValue())
                .addRaw(ByteBuffer.wrap(extendedToBytes(config, layout)));
    }

    /** Returns the settings of the first release, which have columns in the checkpoint's topic table. */
    public static TopicConfig basic(TopicConfig config) {
        return config.only(setting -> setting.level() == FeatureLevels.FIRST);
    }

    /** Returns all settings but the {@linkplain #basic basic} ones. */
    public static TopicConfig extended(TopicConfig config) {
        return config.only(setting -> setting.level() > FeatureLevels.FIRST);
    }

    /** Encodes one or more extended settings for a checkpoint, in the oldest layout that holds them. */
    public static byte[] extendedToBytes(TopicConfig config) {
        return extendedToBytes(config, Layout.of(config, false));
    }

    static byte[] extendedToBytes(TopicConfig config, Layout layout) {
        if (layout == Layout.TAGGED) {
            ByteBuffer tagged = ByteBuffer.allocate(1 + Packer.sizeOf(config::pack));
            config.pack(new Packer(tagged).addInt8(TAGGED_MARK));
            return tagged.array();
        }
        byte[] bytes = new byte[Layout.DELETE_SETTLED.extendedBytes()];
        ByteBuffer.wrap(bytes)
                .putLong(config.get(TopicSetting.TTL).map(Duration::toMillis).orElse(-1L))
                .put(toByte(config.get(TopicSetting.KEEP_UNSETTLED)))
                .putLong(config.localRetention().map(Duration::toMillis).orElse(-1L))
                .put(toByte(config.get(TopicSetting.DELETE_SETTLED)));
        return Arrays.copyOf(bytes, layout.extendedBytes());
    }

    public static TopicConfig extendedFromBytes(byte[] bytes) {
        ByteBuffer source = ByteBuffer.wrap(bytes);
        if (bytes.length > 0 && bytes[0] == TAGGED_MARK) {
            return TopicConfig.unpack(new Unpacker(source.position(1)));
        }
        return TopicConfig.DEFAULTS
                .withOptional(TopicSetting.TTL, nextDuration(source))
                .withOptional(TopicSetting.KEEP_UNSETTLED, nextFlag(source))
                .withOptional(TopicSetting.LOCAL_RETENTION, nextDuration(source))
                .withOptional(TopicSetting.DELETE_SETTLED, nextFlag(source));
    }

    private static byte toByte(Optional<Boolean> flag) {
        return flag.map(yes -> yes ? 1 : 0).orElse(-1).byteValue();
    }

    private static Optional<Duration> nextDuration(ByteBuffer source) {
        long millis = source.hasRemaining() ? source.getLong() : -1;
        return millis < 0 ? Optional.empty() : Optional.of(Duration.ofMillis(millis));
    }

    private static Optional<Boolean> nextFlag(ByteBuffer source) {
        int flag = source.hasRemaining() ? source.get() : -1;
        return flag < 0 ? Optional.empty() : Optional.of(flag == 1);
    }
}
