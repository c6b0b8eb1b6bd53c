package io.mq.core.command;

import io.mq.core.message.Unpacker;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Function;

/**
 * The binary layouts of commands in the journal. Each layout has a number that is never reused.
 *
 * <p>A layout never changes. Adding a field to a command requires a new type, and the old type must stay readable. Each
 * type has a minimum {@linkplain FeatureLevels feature level}, below which the journal refuses to write it.
 */
public enum CommandType {
    APPEND(1, AppendCommand.class, AppendCommand::read),
    COMMIT_OFFSET(2, CommitOffsetCommand.class, CommitOffsetCommand::read),
    /** An old layout without {@code validate_compressed}. Still read, but no longer written. */
    CREATE_TOPIC_1(3, CreateTopicCommand.class, CreateTopicCommand::readFirst),
    /** An old layout without {@code validate_compressed}. Still read, but no longer written. */
    ALTER_TOPIC_1(4, AlterTopicCommand.class, AlterTopicCommand::readFirst),
    DELETE_TOPIC(5, DeleteTopicCommand.class, DeleteTopicCommand::read),
    DELETE_GROUP(6, DeleteGroupCommand.class, DeleteGroupCommand::read),
    ADVANCE_LOG_START(7, AdvanceLogStartCommand.class, AdvanceLogStartCommand::read),
    SEEK(8, SeekCommand.class, SeekCommand::read),
    OPEN_PRODUCER(9, OpenProducerCommand.class, OpenProducerCommand::read),
    EXPIRE_PRODUCERS(10, ExpireProducersCommand.class, ExpireProducersCommand::read),
    PLACED_APPEND(11, PlacedAppendCommand.class, PlacedAppendCommand::read),
    CREATE_TOPIC(12, CreateTopicCommand.class, CreateTopicCommand::read),
    ALTER_TOPIC(13, AlterTopicCommand.class, AlterTopicCommand::read),
    CREATE_TOPIC_IN_SHARDS(14, CreateTopicCommand.class, CreateTopicCommand::readWithShards),
    PUT_TOPIC(15, PutTopicCommand.class, PutTopicCommand::read),
    ADOPT_PRODUCER(16, AdoptProducerCommand.class, AdoptProducerCommand::read),
    BARRIER(17, BarrierCommand.class, source -> new BarrierCommand()),
    OPEN_PRODUCER_AFTER(18, OpenProducerCommand.class, OpenProducerCommand::readWithAfter),
    /**
     * Allowed at the first feature level, although it was introduced only with {@link FeatureLevels#LEVELS}. A shard
     * needs this command to get from the first level to any other.
     */
    RAISE_LEVEL(19, FeatureLevels.FIRST, RaiseLevelCommand.class, RaiseLevelCommand::read),
    PUT_ACCESS_ENTRY(20, FeatureLevels.SECURITY, PutAccessEntryCommand.class, PutAccessEntryCommand::read),
    DELETE_ACCESS_ENTRY(21, FeatureLevels.SECURITY, DeleteAccessEntryCommand.class, DeleteAccessEntryCommand::read),
    /** Stores an access entry that is too large for the checkpoint schema of mq 0.3.0. */
    PUT_LARGE_ACCESS_ENTRY(22, FeatureLevels.RELEASE_0_4, PutAccessEntryCommand.class, PutAccessEntryCommand::read),
    /** Appends an encrypted batch. */
    ENCRYPTED_APPEND(30, FeatureLevels.SECURITY, AppendCommand.class, AppendCommand::read),
    ADD_TOPIC_KEY(31, FeatureLevels.SECURITY, AddTopicKeyCommand.class, AddTopicKeyCommand::read),
    USE_MASTER_KEY(32, FeatureLevels.SECURITY, UseMasterKeyCommand.class, UseMasterKeyCommand::read),
    PADDING(33, FeatureLevels.SECURITY, PaddingCommand.class, PaddingCommand::read),
    ASSIGN_PARTITION(40, FeatureLevels.GENERATIONS, AssignPartitionCommand.class, AssignPartitionCommand::read),
    COMMIT_IN_GENERATION(
            41, FeatureLevels.GENERATIONS, CommitOffsetCommand.class, CommitOffsetCommand::readWithGeneration),
    PUT_PLACED_TOPIC(42, FeatureLevels.SCALE_OUT, PutTopicCommand.class, PutTopicCommand::readWithPlacement),
    PUT_GROUP_RECORD(43, FeatureLevels.SCALE_OUT, PutGroupRecordCommand.class, PutGroupRecordCommand::read),
    DELETE_GROUP_RECORD(44, FeatureLevels.SCALE_OUT, DeleteGroupRecordCommand.class, DeleteGroupRecordCommand::read),
    CONFIGURE_GROUP(50, FeatureLevels.QUEUES, ConfigureGroupCommand.class, packed(ConfigureGroupCommand::unpack)),
    LEASE(51, FeatureLevels.QUEUES, LeaseCommand.class, packed(LeaseCommand::unpack)),
    /** Stores a filter in the strict dialect, which mq 0.3.0 cannot parse. */
    CONFIGURE_STRICT_GROUP(
            100, FeatureLevels.RELEASE_0_4, ConfigureGroupCommand.class, packed(ConfigureGroupCommand::unpack)),
    LEASE_CHOSEN(101, FeatureLevels.RELEASE_0_4, LeaseCommand.class, packed(LeaseCommand::unpackWithChoices)),
    SETTLE(52, FeatureLevels.QUEUES, SettleCommand.class, packed(SettleCommand::unpack)),
    COPY_MESSAGES(53, FeatureLevels.QUEUES, CopyMessagesCommand.class, packed(CopyMessagesCommand::unpack)),
    REDRIVE(54, FeatureLevels.QUEUES, RedriveCommand.class, packed(RedriveCommand::unpack)),
    MIRROR_TOPIC(55, FeatureLevels.QUEUES, MirrorTopicCommand.class, packed(MirrorTopicCommand::unpack)),
    SCHEDULE(56, FeatureLevels.QUEUES, ScheduleCommand.class, packed(ScheduleCommand::unpack)),
    STORE_DUE_TIMES(57, FeatureLevels.QUEUES, StoreDueTimesCommand.class, packed(StoreDueTimesCommand::unpack)),
    UNSCHEDULE(58, FeatureLevels.QUEUES, UnscheduleCommand.class, packed(UnscheduleCommand::unpack)),
    CREATE_TOPIC_WITH_LIFETIME(
            60, FeatureLevels.QUEUES, CreateTopicCommand.class, CreateTopicCommand::readWithLifetime),
    ALTER_TOPIC_WITH_LIFETIME(61, FeatureLevels.QUEUES, AlterTopicCommand.class, AlterTopicCommand::readWithLifetime),
    PUT_TOPIC_WITH_LIFETIME(62, FeatureLevels.QUEUES, PutTopicCommand.class, PutTopicCommand::readWithLifetime),
    BEGIN_STORE_EPOCH(
            70, FeatureLevels.RELEASE_0_4, BeginStoreEpochCommand.class, packed(BeginStoreEpochCommand::unpack)),
    COMMIT_SNAPSHOT(71, FeatureLevels.RELEASE_0_4, CommitSnapshotCommand.class, packed(CommitSnapshotCommand::unpack)),
    CUT(72, FeatureLevels.RELEASE_0_4, CutCommand.class, packed(CutCommand::unpack)),
    CREATE_TIERED_TOPIC(75, FeatureLevels.RELEASE_0_4, CreateTopicCommand.class, CreateTopicCommand::readTiered),
    ALTER_TIERED_TOPIC(76, FeatureLevels.RELEASE_0_4, AlterTopicCommand.class, AlterTopicCommand::readTiered),
    PUT_TIERED_TOPIC(77, FeatureLevels.RELEASE_0_4, PutTopicCommand.class, PutTopicCommand::readTiered),
    RESUME_RETENTION(
            85, FeatureLevels.RELEASE_0_4, ResumeRetentionCommand.class, packed(in -> new ResumeRetentionCommand())),
    ADD_TIERED_SEGMENT(
            80, FeatureLevels.RELEASE_0_4, AddTieredSegmentCommand.class, packed(AddTieredSegmentCommand::unpack)),

    TRANSACT(90, FeatureLevels.RELEASE_0_4, TransactCommand.class, packed(TransactCommand::unpack)),
    PREPARE(91, FeatureLevels.RELEASE_0_4, PrepareCommand.class, packed(PrepareCommand::unpack)),
    DECIDE(92, FeatureLevels.RELEASE_0_4, DecideCommand.class, packed(DecideCommand::unpack)),
    ABORT(93, FeatureLevels.RELEASE_0_4, AbortCommand.class, packed(AbortCommand::unpack)),
    FORGET_TRANSACTION(
            94, FeatureLevels.RELEASE_0_4, ForgetTransactionCommand.class, packed(ForgetTransactionCommand::unpack)),
    EXPIRE_TRANSACTORS(
            95, FeatureLevels.RELEASE_0_4, ExpireTransactorsCommand.class, packed(ExpireTransactorsCommand::unpack)),
    ENCRYPT_PREPARED(
            96, FeatureLevels.RELEASE_0_4, EncryptPreparedCommand.class, packed(EncryptPreparedCommand::unpack)),
    OPEN_CONNECTION(105, FeatureLevels.RELEASE_0_4, OpenConnectionCommand.class, packed(OpenConnectionCommand::unpack)),
    PUT_CLAIM(106, FeatureLevels.RELEASE_0_4, PutClaimCommand.class, packed(PutClaimCommand::unpack)),
    RELEASE_CLAIM(107, FeatureLevels.RELEASE_0_4, ReleaseClaimCommand.class, packed(ReleaseClaimCommand::unpack)),
    DELETE_SETTLED(108, FeatureLevels.RELEASE_0_4, DeleteSettledCommand.class, packed(DeleteSettledCommand::unpack)),
    CREATE_TOPIC_WITH_DELETE_SETTLED(
            109, FeatureLevels.RELEASE_0_4, CreateTopicCommand.class, CreateTopicCommand::readWithDeleteSettled),
    ALTER_TOPIC_WITH_DELETE_SETTLED(
            110, FeatureLevels.RELEASE_0_4, AlterTopicCommand.class, AlterTopicCommand::readWithDeleteSettled),
    PUT_TOPIC_WITH_DELETE_SETTLED(
            111, FeatureLevels.RELEASE_0_4, PutTopicCommand.class, PutTopicCommand::readWithDeleteSettled),
    DELETE_FENCED_GROUP(
            112, FeatureLevels.RELEASE_0_4, DeleteFencedGroupCommand.class, packed(DeleteFencedGroupCommand::unpack)),
    TRIM(113, FeatureLevels.RELEASE_0_4, TrimCommand.class, packed(TrimCommand::unpack)),
    PURGE_QUEUE(114, FeatureLevels.RELEASE_0_4, PurgeQueueCommand.class, packed(PurgeQueueCommand::unpack));

    private static final CommandType[] BY_NUMBER = byNumber();

    private final byte number;
    private final int level;
    private final Class<? extends Command<?>> command;

    @SuppressWarnings("ImmutableEnumChecker") // The enum is still immutable, because the function is stateless.
    private final Function<ByteBuffer, ? extends Command<?>> reader;

    /** Creates a type that is allowed at every feature level. */
    <C extends Command<?>> CommandType(int number, Class<C> command, Function<ByteBuffer, C> reader) {
        this(number, FeatureLevels.FIRST, command, reader);
    }

    <C extends Command<?>> CommandType(int number, int level, Class<C> command, Function<ByteBuffer, C> reader) {
        this.number = (byte) number;
        this.level = level;
        this.command = command;
        this.reader = reader;
    }

    private static <C> Function<ByteBuffer, C> packed(Function<Unpacker, C> reader) {
        return reader.compose(Unpacker::new);
    }

    private static CommandType[] byNumber() {
        int last = Arrays.stream(values()).mapToInt(type -> type.number).max().orElseThrow();
        CommandType[] types = new CommandType[last + 1];
        for (CommandType type : values()) {
            if (types[type.number] != null) {
                throw new AssertionError("%s and %s have the same number".formatted(types[type.number], type));
            }
            types[type.number] = type;
        }
        return types;
    }

    /** Returns the class of the commands that use this layout. */
    public Class<? extends Command<?>> command() {
        return command;
    }

    /** Returns the minimum feature level at which this type may be written. */
    public int level() {
        return level;
    }

    byte number() {
        return number;
    }

    Command<?> read(ByteBuffer source) {
        return reader.apply(source);
    }

    /**
     * Returns the type with the given number.
     *
     * @throws IllegalArgumentException if the number is unknown, which means that a newer version of mq wrote it
     */
    static CommandType of(byte number) {
        if (number < 0 || number >= BY_NUMBER.length || BY_NUMBER[number] == null) {
            throw new IllegalArgumentException("command type %d is unknown to this version of mq".formatted(number));
        }
        return BY_NUMBER[number];
    }
}
