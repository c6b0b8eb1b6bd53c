package io.mq.core.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.mq.batch.RecordBatch;
import io.mq.batch.Records;
import io.mq.batch.Seeds;
import io.mq.core.access.AccessEntry;
import io.mq.core.access.User;
import io.mq.core.command.access.DeleteAccessEntryCommand;
import io.mq.core.command.access.PutAccessEntryCommand;
import io.mq.core.command.access.PutAccessEntryCommand.Expected;
import io.mq.core.command.codec.CommandCodec;
import io.mq.core.command.encryption.AddTopicKeyCommand;
import io.mq.core.command.encryption.UseMasterKeyCommand;
import io.mq.core.command.group.AssignPartitionCommand;
import io.mq.core.command.group.CommitOffsetCommand;
import io.mq.core.command.group.DeleteGroupCommand;
import io.mq.core.command.group.DeleteGroupRecordCommand;
import io.mq.core.command.group.PutGroupRecordCommand;
import io.mq.core.command.group.SeekCommand;
import io.mq.core.command.group.SeekCommand.Target;
import io.mq.core.command.legacy.LegacyCommands;
import io.mq.core.command.log.AdvanceLogStartCommand;
import io.mq.core.command.log.AppendCommand;
import io.mq.core.command.log.PlacedAppendCommand;
import io.mq.core.command.log.TrimCommand;
import io.mq.core.command.producer.AdoptProducerCommand;
import io.mq.core.command.producer.ExpireProducersCommand;
import io.mq.core.command.producer.OpenProducerCommand;
import io.mq.core.command.queue.LeaseCommand;
import io.mq.core.command.queue.PurgeQueueCommand;
import io.mq.core.command.queue.SettleCommand;
import io.mq.core.command.store.AddTieredSegmentCommand;
import io.mq.core.command.store.BeginStoreEpochCommand;
import io.mq.core.command.store.CommitSnapshotCommand;
import io.mq.core.command.store.CutCommand;
import io.mq.core.command.store.ResumeRetentionCommand;
import io.mq.core.command.topic.AlterTopicCommand;
import io.mq.core.command.topic.CreateTopicCommand;
import io.mq.core.command.topic.DeleteTopicCommand;
import io.mq.core.command.topic.PutTopicCommand;
import io.mq.core.message.Packer;
import io.mq.core.message.PartitionId;
import io.mq.core.message.QueueId;
import io.mq.core.message.Unpacker;
import io.mq.core.message.group.GroupRecord;
import io.mq.core.message.group.RetryPolicy;
import io.mq.core.message.topic.Placement;
import io.mq.core.message.topic.TieredSegment;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicKey;
import io.mq.core.message.topic.TopicSetting;
import io.mq.core.state.QueueCommandMix;
import io.mq.core.state.TransactionCommandMix;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class CommandCodecTest {

    private static final PartitionId PARTITION = new PartitionId(7, 2);
    private static final Instant TIME = Instant.ofEpochMilli(1_767_225_600_123L);
    private static final TopicConfig FULL_CONFIG = new TopicConfig(
            Optional.of(Duration.ofDays(7)), OptionalLong.of(1L << 40), OptionalInt.of(1 << 20), Optional.of(true));
    private static final TopicConfig WITHOUT_LIMITS = new TopicConfig(
            Optional.of(TopicConfig.FOREVER),
            OptionalLong.of(TopicConfig.UNLIMITED),
            OptionalInt.of(Integer.MAX_VALUE),
            Optional.of(false));

    private static final TopicConfig DELETING = TopicConfig.DEFAULTS.with(TopicSetting.DELETE_SETTLED, true);
    private static final TopicConfig WITH_LIFETIME =
            FULL_CONFIG.with(TopicSetting.TTL, Duration.ofDays(1)).with(TopicSetting.KEEP_UNSETTLED, false);

    private static final User ALICE = new User("Alice Ö.", Optional.of("hash"), Set.of("admin", "other"), "");

    private static Stream<Command<?>> commands() {
        return Stream.of(
                new CommitOffsetCommand("group", PARTITION, 42, "note", TIME),
                new CommitOffsetCommand("group", PARTITION, 42, "note", TIME, OptionalLong.of(3)),
                new AssignPartitionCommand("group", PARTITION, 1L << 50),
                new PutGroupRecordCommand(new GroupRecord("group", GroupRecord.Kind.LOG, TIME)),
                new DeleteGroupRecordCommand("group", TIME),
                new PutTopicCommand(new Topic(9, "orders", 2, FULL_CONFIG, 4096, TIME, 3)
                        .with(new Placement(List.of(List.of(new Placement.Part(0, 2), new Placement.Part(70, 1)))))),
                new CommitOffsetCommand("g", new PartitionId(Integer.MAX_VALUE, 0), Long.MAX_VALUE, "", Instant.EPOCH),
                new CommitOffsetCommand("g", PARTITION, -1, "日本 😀 \0", Instant.ofEpochMilli(-1)),
                new CreateTopicCommand("orders", 3, TopicConfig.DEFAULTS, 4096, TIME),
                new CreateTopicCommand("x".repeat(249), 100_000, FULL_CONFIG, 1 << 30, TIME),
                new CreateTopicCommand("y", 1, WITHOUT_LIMITS, 65_536, TIME),
                new CreateTopicCommand("z", 4, FULL_CONFIG, 65_536, TIME, 3),
                new PutTopicCommand(new Topic(9, "orders", 5, WITHOUT_LIMITS, 4096, TIME, 2)),
                new PutTopicCommand(new Topic(9, "ü", 5, FULL_CONFIG, 4096, TIME, 1)),
                new AdoptProducerCommand(-1, 3, 7, TIME),
                new BarrierCommand(),
                new PaddingCommand(),
                new ResumeRetentionCommand(),
                new BeginStoreEpochCommand(77),
                new CommitSnapshotCommand(3, 2, 1_000),
                new CutCommand(3, Duration.ofSeconds(2)),
                new RaiseLevelCommand(2),
                new PutAccessEntryCommand(ALICE.toEntry(), Expected.NOTHING),
                new DeleteAccessEntryCommand(ALICE.toEntry().key()),
                new AddTopicKeyCommand(new TopicKey(7, -1, Long.MAX_VALUE, new byte[72])),
                new UseMasterKeyCommand(1L << 60),
                new AlterTopicCommand(7, 0, TopicConfig.DEFAULTS),
                new AlterTopicCommand(7, 12, FULL_CONFIG),
                new AlterTopicCommand(7, 0, WITH_LIFETIME),
                new AlterTopicCommand(7, 0, DELETING.withLocalRetention(TopicConfig.FOREVER)),
                new CreateTopicCommand("t", 1, DELETING, 4096, TIME),
                new PutTopicCommand(new Topic(9, "t", 5, DELETING, 4096, TIME, 2)),
                new AlterTopicCommand(7, 0, TopicConfig.DEFAULTS.withLocalRetention(TopicConfig.FOREVER)),
                new CreateTopicCommand("t", 1, FULL_CONFIG.withLocalRetention(Duration.ZERO), 4096, TIME),
                new PutTopicCommand(
                        new Topic(9, "t", 5, WITH_LIFETIME.withLocalRetention(Duration.ofDays(1)), 4096, TIME, 2)),
                new CreateTopicCommand("t", 1, WITH_LIFETIME, 4096, TIME),
                new PutTopicCommand(new Topic(9, "t", 5, WITH_LIFETIME, 4096, TIME, 2)),
                new DeleteTopicCommand(Integer.MAX_VALUE),
                new DeleteGroupCommand("group"),
                new AdvanceLogStartCommand(PARTITION, 1L << 50),
                new AddTieredSegmentCommand(new TieredSegment(PARTITION, 5, 1L << 50, 1 << 30, 7, 9, true, -3)),
                new OpenProducerCommand(-1, 7, TIME),
                new OpenProducerCommand(-1, 7, TIME, OptionalInt.of(3)),
                PlacedAppendCommand.of(new AppendCommand(
                        PARTITION, Records.stamped(5, TIME.toEpochMilli(), Records.record("key", "payload")))),
                new ExpireProducersCommand(List.of(), TIME),
                new ExpireProducersCommand(List.of(1L, Long.MIN_VALUE, Long.MAX_VALUE), Instant.EPOCH),
                new TrimCommand(PARTITION, 1L << 60, TIME.toEpochMilli()),
                new PurgeQueueCommand(new QueueId("g", PARTITION), 7, TIME.toEpochMilli()),
                new SeekCommand("g", TIME, List.of()),
                new SeekCommand(
                        "gruppe 😀",
                        TIME,
                        List.of(new Target(PARTITION, 7), new Target(new PartitionId(7, 3), 1L << 60))));
    }

    private static ByteBuffer encoded(Command<?> command) {
        ByteBuffer bytes = ByteBuffer.allocate(CommandCodec.sizeOf(command)).order(ByteOrder.LITTLE_ENDIAN);
        CommandCodec.encode(command, bytes);
        assertThat(bytes.hasRemaining())
                .as("unused bytes in a buffer of sizeOf() bytes")
                .isFalse();
        return bytes.flip();
    }

    @ParameterizedTest
    @MethodSource("commands")
    void commandRoundTrips(Command<?> command) {
        assertThat(CommandCodec.decode(encoded(command))).isEqualTo(command);
    }

    @Test
    void deadlineAndOutageOfALeaseCommandAreStored() {
        for (Command<?> sample :
                List.of(CommandSamples.of(CommandType.LEASE), CommandSamples.of(CommandVariant.LEASE_CHOSEN))) {
            LeaseCommand plain = (LeaseCommand) sample;
            var limited = new LeaseCommand.LeaseDemand(new LeaseCommand.Lease(1, 2, "w", 3, 4), 1, 1, 0, true, true)
                    .of(plain.demands().get(0).choices());
            for (LeaseCommand command : List.of(
                    new LeaseCommand(plain.queue(), 5, plain.retries(), plain.admission(), List.of(limited)),
                    new LeaseCommand(plain.queue(), 5, plain.retries(), plain.admission(), plain.demands(), 4))) {
                Unpacker in = new Unpacker(Packer.pack(command::pack));

                assertThat(LeaseCommand.unpack(in)).isEqualTo(command);
                assertThat(command.requiredLevel()).isEqualTo(FeatureLevels.RELEASE_0_6);
            }
        }
    }

    @Test
    void examplesCoverEveryCommandType() {
        for (CommandType type : CommandType.values()) {
            assertThat(CommandSamples.of(type)).isExactlyInstanceOf(CommandCodec.classOf(type));
        }
    }

    /** A released node stops at a command that it does not know. Add the numbers of each release, and change none. */
    @Test
    void releasedFeatureLevelsAreClosed() {
        String released = String.join(
                " ",
                "1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19",
                "20 21 30 31 32 33",
                "40 41",
                "42 43 44",
                "50 51 52 53 54 55 56 57 58 60 61 62",
                "22 70 71 72 75 76 77 80 85 90 91 92 93 94 95 96 100 101 105 106 107 108 109 110 111 112 113 114",
                "63 64 65 66 67 68 115 116 117 120 121 122 123 125 126",
                "34 35 36 37 38 45 46 47 49 69 103");
        Stream<Integer> written = Stream.of(CommandType.values())
                .filter(type -> type.level() <= FeatureLevels.RELEASE_0_6)
                .map(CommandType::number);

        assertThat(Stream.concat(written, LegacyCommands.READERS.keySet().stream())
                        .map(String::valueOf))
                .as("commands of the released levels; a new command needs an unreleased level")
                .containsExactlyInAnyOrder(released.split(" "));
    }

    @Test
    void appendRoundTrips() {
        RecordBatch batch = Records.stamped(5, TIME.toEpochMilli(), Records.record("key", "payload"));
        AppendCommand found = (AppendCommand) CommandCodec.decode(encoded(new AppendCommand(PARTITION, batch)));
        assertThat(found.partition()).isEqualTo(PARTITION);
        assertThat(found.batch().bytes()).isEqualTo(batch.bytes());
        assertThat(found.batch().damage()).isEmpty();
    }

    @Test
    void randomAppendsRoundTrip() {
        Seeds.forEach(300, random -> {
            RecordBatch batch = RecordBatch.of(List.of(Records.any(random), Records.any(random)));
            AppendCommand found = (AppendCommand) CommandCodec.decode(encoded(new AppendCommand(PARTITION, batch)));
            assertThat(found.batch().bytes()).isEqualTo(batch.bytes());
        });
    }

    /** These bytes must never change, because all later versions must read what an earlier version wrote. */
    @Test
    void encodingMatchesTheDocumentedLayout() {
        assertBytes(
                new CommitOffsetCommand("g", PARTITION, 42, "n", Instant.ofEpochMilli(1)),
                "02 01000000 67 07000000 02000000 2a00000000000000 01000000 6e 0100000000000000");
        assertBytes(
                new CommitOffsetCommand("g", PARTITION, 42, "n", Instant.ofEpochMilli(1), OptionalLong.of(3)),
                "29 01000000 67 07000000 02000000 2a00000000000000 01000000 6e 0100000000000000 0300000000000000");
        assertBytes(new AssignPartitionCommand("g", PARTITION, 3), "28 01000000 67 07000000 02000000 0300000000000000");
        assertBytes(
                new AdoptProducerCommand(258, 3, 7, Instant.ofEpochMilli(1)),
                "10 0201000000000000 03000000 07000000 0100000000000000");
        assertBytes(new BarrierCommand(), "11");
        assertBytes(
                new SettleCommand(
                        new QueueId("g", PARTITION),
                        64,
                        RetryPolicy.DEFAULTS,
                        List.of(SettleCommand.MessageSettlement.ofRange(3, -1, SettleCommand.SettlementAction.SKIP))),
                "34 0267 0e04 8001 0a d00f c0cf24 00 a001 02 06 01 14 00 00");
        assertBytes(new RaiseLevelCommand(2), "13 02000000");
        assertBytes(
                new PutAccessEntryCommand(
                        new AccessEntry(new AccessEntry.Key(AccessEntry.Type.RULE, "r"), Map.of("b", "x", "a", "")),
                        Expected.SOMETHING),
                "14 02 03 01000000 72 0d000000 0002 0001 61 0000 0001 62 0001 78");
        assertBytes(new DeleteAccessEntryCommand(new AccessEntry.Key(AccessEntry.Type.USER, "u")), "15 01 01000000 75");
        assertBytes(
                new AddTopicKeyCommand(new TopicKey(7, 258, 3, new byte[] {5, 6})),
                "1f 07000000 0201000000000000 0300000000000000 02000000 0506");
        assertBytes(new UseMasterKeyCommand(258), "20 0201000000000000");
        assertBytes(new DeleteTopicCommand(7), "05 07000000");
        assertBytes(new DeleteGroupCommand("g"), "06 01000000 67");
        assertBytes(
                new SeekCommand("g", Instant.ofEpochMilli(1), List.of(new Target(PARTITION, 42))),
                "08 01000000 67 0100000000000000 01000000 07000000 02000000 2a00000000000000");
        assertBytes(
                new OpenProducerCommand(258, 7, Instant.ofEpochMilli(1)),
                "09 0201000000000000 07000000 0100000000000000");
        assertBytes(
                new OpenProducerCommand(258, 7, Instant.ofEpochMilli(1), OptionalInt.of(3)),
                "12 0201000000000000 07000000 0100000000000000 03000000");
        assertBytes(
                new ExpireProducersCommand(List.of(258L), Instant.ofEpochMilli(1)),
                "0a 0100000000000000 01000000 0201000000000000");
        assertBytes(new AdvanceLogStartCommand(PARTITION, 9), "07 07000000 02000000 0900000000000000");
        ByteBuffer placed = encoded(new PlacedAppendCommand(PARTITION, ByteBuffer.allocate(RecordBatch.HEADER_BYTES)));
        assertThat(placed.slice(0, 10)).isEqualTo(ByteBuffer.wrap(new byte[] {11, 7, 0, 0, 0, 2, 0, 0, 0, 0}));
        ByteBuffer append = encoded(new AppendCommand(PARTITION, RecordBatch.of(List.of(Records.record("x")))));
        assertThat(append.slice(0, 10)).isEqualTo(ByteBuffer.wrap(new byte[] {1, 7, 0, 0, 0, 2, 0, 0, 0, 0x0A}));
    }

    private static void assertBytes(Command<?> command, String hex) {
        assertThat(Records.content(encoded(command))).isEqualTo(bytes(hex));
    }

    /** Parses hex digits, ignoring spaces. */
    private static byte[] bytes(String hex) {
        return HexFormat.of().parseHex(hex.replace(" ", ""));
    }

    /** Versions up to 0.4.0 wrote these layouts. */
    @Test
    void decodesLegacyTopicCommands() {
        TopicConfig config = new TopicConfig(
                FULL_CONFIG.retention(), FULL_CONFIG.retentionBytes(), FULL_CONFIG.messageBytesMax(), Optional.empty());
        assertReads(
                "03 01000000 74 03000000 00840c2400000000 0000000000010000 00001000 00100000 0200000000000000",
                new CreateTopicCommand("t", 3, config, 4096, Instant.ofEpochMilli(2)));
        assertReads(
                "03 01000000 74 01000000 0000000000000000 0000000000000000 00000000 00100000 0200000000000000",
                new CreateTopicCommand("t", 1, TopicConfig.DEFAULTS, 4096, Instant.ofEpochMilli(2)));
        assertReads(
                "04 07000000 05000000 00840c2400000000 0000000000010000 00001000", new AlterTopicCommand(7, 5, config));
        assertReads(
                "04 07000000 05000000 0000000000000000 0000000000000000 00000000",
                new AlterTopicCommand(7, 5, TopicConfig.DEFAULTS));
        assertReads(
                "0c 01000000 74 03000000 00840c2400000000 0000000000010000 00001000 02 00100000 0200000000000000",
                new CreateTopicCommand("t", 3, FULL_CONFIG, 4096, Instant.ofEpochMilli(2)));
        assertReads(
                "0e 01000000 74 03000000 00840c2400000000 0000000000010000 00001000 02 00100000 0200000000000000 05000000",
                new CreateTopicCommand("t", 3, FULL_CONFIG, 4096, Instant.ofEpochMilli(2), 5));
        assertReads(
                "0f 09000000 01000000 74 03000000 00840c2400000000 0000000000010000 00001000 02 00100000 0200000000000000 05000000",
                new PutTopicCommand(new Topic(9, "t", 3, FULL_CONFIG, 4096, Instant.ofEpochMilli(2), 5)));
        assertReads(
                "0d 07000000 05000000 0000000000000000 0000000000000000 00000000 00",
                new AlterTopicCommand(7, 5, TopicConfig.DEFAULTS));
        assertReads(
                "0d 07000000 05000000 0000000000000000 0000000000000000 00000000 01",
                new AlterTopicCommand(
                        7,
                        5,
                        new TopicConfig(
                                Optional.empty(), OptionalLong.empty(), OptionalInt.empty(), Optional.of(false))));
    }

    private static void assertReads(String hex, Command<?> command) {
        ByteBuffer source = ByteBuffer.wrap(bytes(hex)).order(ByteOrder.LITTLE_ENDIAN);
        assertThat(CommandCodec.decode(source)).isEqualTo(command);
        assertThat(source.hasRemaining()).as("bytes left").isFalse();
    }

    @Test
    void rejectsUnknownCommandType() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> CommandCodec.decode(ByteBuffer.wrap(new byte[] {99})))
                .withMessage("command type 99 is unknown to this version of mq");
    }

    private static List<Command<?>> queueCommands(Random random) {
        QueueId queue = new QueueId("g", PARTITION);
        List<Command<?>> all = new ArrayList<>(QueueCommandMix.of(random, queue, TIME.toEpochMilli()));
        all.addAll(TransactionCommandMix.of(
                random, queue, TIME.toEpochMilli(), 5, RecordBatch.of(List.of(Records.any(random)))));
        all.addAll(ConnectionCommandMix.of(random, PARTITION));
        return all;
    }

    @Test
    void queueAndTransactionCommandsRoundTrip() {
        Seeds.forEach(
                20,
                random -> queueCommands(random)
                        .forEach(command -> assertThat(CommandCodec.decode(encoded(command)))
                                .usingRecursiveComparison()
                                .withEqualsForType((one, other) -> one.bytes().equals(other.bytes()), RecordBatch.class)
                                .isEqualTo(command)));
    }
}
