package io.mq.core.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.batch.RecordBatch;
import io.mq.core.GoldenFiles;
import io.mq.core.command.codec.CommandCodec;
import io.mq.core.message.TaggedSetting;
import io.mq.core.message.group.GroupSetting;
import io.mq.core.message.topic.TopicSetting;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;
import java.util.List;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares commands and stored enums with the files in {@code golden/}, because every later version must read them. */
class StoredFormatsTest {

    private static final Properties COMMANDS = GoldenFiles.read("commands");
    private static final Properties ENUMS = GoldenFiles.read("enums");

    /** A repeated byte, such as {@code (00*32768)}. */
    private static final Pattern RUN = Pattern.compile("\\((..)\\*(\\d+)\\)");

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"CREATE_TOPIC_1", "ALTER_TOPIC_1"})
    void sampleIsWrittenAsTheGoldenBytes(CommandType type) {
        Command<?> sample = CommandSamples.of(type);

        assertThat(sample.type()).isEqualTo(type);
        assertThat(encoded(sample)).as("%s in golden/commands.properties", type).isEqualTo(goldenHex(type.name()));
    }

    @ParameterizedTest
    @EnumSource
    void goldenBytesAreReadAsTheSample(CommandType type) {
        ByteBuffer bytes = ByteBuffer.wrap(HexFormat.of().parseHex(goldenHex(type.name())));

        assertThat(CommandCodec.decode(bytes.order(ByteOrder.LITTLE_ENDIAN)))
                .usingRecursiveComparison()
                .withEqualsForType((one, other) -> one.bytes().equals(other.bytes()), RecordBatch.class)
                .isEqualTo(CommandSamples.of(type));
    }

    @ParameterizedTest
    @EnumSource
    void variantIsWrittenAndReadAsTheGoldenBytes(CommandVariant variant) {
        Command<?> sample = CommandSamples.of(variant);
        ByteBuffer bytes = ByteBuffer.wrap(HexFormat.of().parseHex(goldenHex(variant.name())));

        assertThat(encoded(sample)).isEqualTo(goldenHex(variant.name()));
        assertThat(CommandCodec.decode(bytes.order(ByteOrder.LITTLE_ENDIAN))).isEqualTo(sample);
    }

    @ParameterizedTest
    @EnumSource(names = {"LEASE", "LEASE_CHOSEN"})
    void assumedBatchesAreWrittenAndReadAsTheGoldenBytes(CommandType type) {
        Command<?> sample = CommandSamples.leaseWithAssumedBatches(type);
        String golden = COMMANDS.getProperty(type + ".assumedBatches");
        ByteBuffer bytes = ByteBuffer.wrap(HexFormat.of().parseHex(golden));

        assertThat(encoded(sample)).isEqualTo(golden);
        assertThat(CommandCodec.decode(bytes.order(ByteOrder.LITTLE_ENDIAN))).isEqualTo(sample);
    }

    @Test
    void storedEnumsKeepTheirNamesAndOrder() throws ClassNotFoundException {
        for (String name : ENUMS.stringPropertyNames()) {
            String constants = Stream.of(Class.forName("io.mq." + name).getEnumConstants())
                    .map(constant -> ((Enum<?>) constant).name())
                    .collect(Collectors.joining(" "));

            assertThat(constants).as("%s in golden/enums.properties", name).isEqualTo(ENUMS.getProperty(name));
        }
    }

    @Test
    void enumsOfSettingsArePinned() {
        List<String> stored = Stream.<TaggedSetting<?>>concat(TopicSetting.all().stream(), GroupSetting.all().stream())
                .filter(setting -> setting.type().isEnum())
                .map(setting -> setting.type().getName().replace("io.mq.", ""))
                .toList();

        assertThat(ENUMS.stringPropertyNames()).as("golden/enums.properties").containsAll(stored);
    }

    private static String encoded(Command<?> command) {
        ByteBuffer bytes = ByteBuffer.allocate(CommandCodec.sizeOf(command)).order(ByteOrder.LITTLE_ENDIAN);
        CommandCodec.encode(command, bytes);
        return HexFormat.of().formatHex(bytes.array());
    }

    private static String goldenHex(String name) {
        return RUN.matcher(COMMANDS.getProperty(name, ""))
                .replaceAll(run -> run.group(1).repeat(Integer.parseInt(run.group(2))));
    }
}
