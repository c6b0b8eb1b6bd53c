package io.mq.core.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.batch.RecordBatch;
import io.mq.core.GoldenFiles;
import io.mq.core.command.codec.CommandCodec;
import io.mq.core.command.legacy.LegacyCommands;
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
import org.junit.jupiter.params.provider.MethodSource;

/** Compares commands and stored enums with the files in {@code golden/}, because every later version must read them. */
class StoredFormatsTest {

    private static final Properties COMMANDS = GoldenFiles.read("commands");
    private static final Properties OLD_COMMANDS = GoldenFiles.read("old-commands");
    private static final Properties ENUMS = GoldenFiles.read("enums");

    /** A repeated byte, such as {@code (00*32768)}. */
    private static final Pattern RUN = Pattern.compile("\\((..)\\*(\\d+)\\)");

    @ParameterizedTest
    @MethodSource("io.mq.core.command.CommandSamples#all")
    void sampleIsWrittenAndReadAsTheGoldenBytes(Command<?> sample) {
        String name = CommandVariant.nameOf(sample);

        assertThat(encoded(sample)).as("%s in golden/commands.properties", name).isEqualTo(hex(COMMANDS, name));
        assertReads(hex(COMMANDS, name), sample);
    }

    @Test
    void eachSampleHasTheTypeOrVariantOfItsName() {
        assertThat(CommandSamples.all())
                .allMatch(sample -> CommandVariant.nameOf(sample.getPayload()).equals(sample.getName()));
    }

    private static Stream<String> oldCommands() {
        return OLD_COMMANDS.stringPropertyNames().stream().sorted();
    }

    @ParameterizedTest
    @MethodSource("oldCommands")
    void oldBytesAreReadAsTheSampleAndCanBeWrittenAgain(String name) {
        Command<?> sample = CommandSamples.ofOld(name);

        assertReads(hex(OLD_COMMANDS, name), sample);
        assertReads(encoded(sample), sample);
    }

    @Test
    void everyOldTypeHasGoldenBytes() {
        assertThat(oldCommands().map(name -> HexFormat.fromHexDigits(OLD_COMMANDS.getProperty(name), 0, 2)))
                .containsAll(LegacyCommands.READERS.keySet());
    }

    @Test
    void assumedBatchesAreWrittenAndReadAsTheGoldenBytes() {
        Command<?> sample = CommandSamples.withAssumedBatches(CommandSamples.of(CommandVariant.LEASE_CHOSEN));

        assertThat(encoded(sample)).isEqualTo(hex(COMMANDS, "LEASE.assumedBatches"));
        assertReads(encoded(sample), sample);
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

    private static void assertReads(String hex, Command<?> expected) {
        ByteBuffer bytes = ByteBuffer.wrap(HexFormat.of().parseHex(hex));

        assertThat(CommandCodec.decode(bytes.order(ByteOrder.LITTLE_ENDIAN)))
                .hasSameClassAs(expected)
                .usingRecursiveComparison()
                .withEqualsForType((one, other) -> one.bytes().equals(other.bytes()), RecordBatch.class)
                .isEqualTo(expected);
    }

    private static String hex(Properties golden, String name) {
        return RUN.matcher(golden.getProperty(name, ""))
                .replaceAll(run -> run.group(1).repeat(Integer.parseInt(run.group(2))));
    }
}
