package io.mq.core.command;

import io.mq.core.message.Lifetime;
import io.mq.core.message.TopicConfig;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * Encodes a topic's configuration in commands. The fields are the retention in milliseconds (8 bytes), the retention
 * size (8 bytes), the maximum message size (4 bytes) and {@code validate_compressed} (1 byte: 1 for no, 2 for yes). In
 * each field, 0 means unset. The {@code *_WITH_LIFETIME} command types append a {@link Lifetime}, and the
 * {@code *_TIERED_TOPIC} and {@code *_WITH_DELETE_SETTLED} types append its longer forms.
 */
final class TopicFields {

    private static final int CONFIG_BYTES = 21;

    private static final byte UNSET = 0;
    private static final byte NO = 1;
    private static final byte YES = 2;

    private TopicFields() {}

    static void put(ByteBuffer target, TopicConfig config) {
        target.putLong(config.retention().map(Duration::toMillis).orElse(0L));
        target.putLong(config.retentionBytes().orElse(0L));
        target.putInt(config.messageBytesMax().orElse(0));
        target.put(config.validateCompressed().map(yes -> yes ? YES : NO).orElse(UNSET));
        if (config.lifetime().isSet()) {
            target.put(config.lifetime().toBytes());
        }
    }

    static int sizeOf(TopicConfig config) {
        return CONFIG_BYTES + (config.lifetime().isSet() ? config.lifetime().sizeInBytes() : 0);
    }

    static TopicConfig configWithLifetime(ByteBuffer source, int lifetimeBytes) {
        TopicConfig config = config(source);
        byte[] lifetime = new byte[lifetimeBytes];
        source.get(lifetime);
        return config.withLifetime(Lifetime.fromBytes(lifetime));
    }

    static TopicConfig config(ByteBuffer source) {
        return firstConfig(source).with(validateCompressed(source.get()));
    }

    private static TopicConfig validateCompressed(byte answer) {
        Optional<Boolean> validates = answer == UNSET ? Optional.empty() : Optional.of(answer == YES);
        return new TopicConfig(Optional.empty(), OptionalLong.empty(), OptionalInt.empty(), validates);
    }

    /** Reads the original layout, which lacks {@code validate_compressed}. */
    static TopicConfig firstConfig(ByteBuffer source) {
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
