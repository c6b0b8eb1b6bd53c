package io.mq.core.command;

import java.util.Arrays;

/**
 * The binary layouts of commands in the journal. Each layout has a number that is never reused.
 *
 * <p>A layout never changes. Adding a field to a command requires a new type, and the old type must stay readable. Each
 * type has a minimum {@linkplain FeatureLevels feature level}, below which the journal refuses to write it.
 */
public enum CommandType {
    APPEND(1, FeatureLevels.FIRST, Proposer.LEADER),
    COMMIT_OFFSET(2, FeatureLevels.FIRST, Proposer.LEADER),
    /** An old layout without {@code validate_compressed}. Still read, but no longer written. */
    CREATE_TOPIC_1(3, FeatureLevels.FIRST, Proposer.LEADER),
    /** An old layout without {@code validate_compressed}. Still read, but no longer written. */
    ALTER_TOPIC_1(4, FeatureLevels.FIRST, Proposer.LEADER),
    DELETE_TOPIC(5, FeatureLevels.FIRST, Proposer.ANY_NODE),
    DELETE_GROUP(6, FeatureLevels.FIRST, Proposer.LEADER),
    ADVANCE_LOG_START(7, FeatureLevels.FIRST, Proposer.LEADER),
    SEEK(8, FeatureLevels.FIRST, Proposer.LEADER),
    OPEN_PRODUCER(9, FeatureLevels.FIRST, Proposer.LEADER),
    EXPIRE_PRODUCERS(10, FeatureLevels.FIRST, Proposer.LEADER),
    PLACED_APPEND(11, FeatureLevels.FIRST, Proposer.LEADER),
    CREATE_TOPIC(12, FeatureLevels.FIRST, Proposer.LEADER),
    ALTER_TOPIC(13, FeatureLevels.FIRST, Proposer.LEADER),
    CREATE_TOPIC_IN_SHARDS(14, FeatureLevels.FIRST, Proposer.LEADER),
    PUT_TOPIC(15, FeatureLevels.FIRST, Proposer.LEADER),
    ADOPT_PRODUCER(16, FeatureLevels.FIRST, Proposer.LEADER),
    BARRIER(17, FeatureLevels.FIRST, Proposer.ANY_NODE),
    OPEN_PRODUCER_AFTER(18, FeatureLevels.FIRST, Proposer.LEADER),
    /**
     * Allowed at the first feature level, although it was introduced only with {@link FeatureLevels#LEVELS}. A shard
     * needs this command to get from the first level to any other.
     */
    RAISE_LEVEL(19, FeatureLevels.FIRST, Proposer.ANY_NODE),
    PUT_ACCESS_ENTRY(20, FeatureLevels.SECURITY, Proposer.ANY_NODE),
    DELETE_ACCESS_ENTRY(21, FeatureLevels.SECURITY, Proposer.ANY_NODE),
    /** Stores an access entry that is too large for the checkpoint schema of mq 0.3.0. */
    PUT_LARGE_ACCESS_ENTRY(22, FeatureLevels.RELEASE_0_4, Proposer.ANY_NODE),
    /** Appends an encrypted batch. */
    ENCRYPTED_APPEND(30, FeatureLevels.SECURITY, Proposer.LEADER),
    ADD_TOPIC_KEY(31, FeatureLevels.SECURITY, Proposer.LEADER),
    USE_MASTER_KEY(32, FeatureLevels.SECURITY, Proposer.ANY_NODE),
    PADDING(33, FeatureLevels.SECURITY, Proposer.LEADER),
    ASSIGN_PARTITION(40, FeatureLevels.GENERATIONS, Proposer.LEADER),
    COMMIT_IN_GENERATION(41, FeatureLevels.GENERATIONS, Proposer.LEADER),
    PUT_PLACED_TOPIC(42, FeatureLevels.SCALE_OUT, Proposer.LEADER),
    PUT_GROUP_RECORD(43, FeatureLevels.SCALE_OUT, Proposer.LEADER),
    DELETE_GROUP_RECORD(44, FeatureLevels.SCALE_OUT, Proposer.LEADER),
    CONFIGURE_GROUP(50, FeatureLevels.QUEUES, Proposer.LEADER),
    LEASE(51, FeatureLevels.QUEUES, Proposer.LEADER),
    /** Stores a filter in the strict dialect, which mq 0.3.0 cannot parse. */
    CONFIGURE_STRICT_GROUP(100, FeatureLevels.RELEASE_0_4, Proposer.LEADER),
    LEASE_CHOSEN(101, FeatureLevels.RELEASE_0_4, Proposer.LEADER),
    SETTLE(52, FeatureLevels.QUEUES, Proposer.LEADER),
    COPY_MESSAGES(53, FeatureLevels.QUEUES, Proposer.LEADER),
    REDRIVE(54, FeatureLevels.QUEUES, Proposer.LEADER),
    MIRROR_TOPIC(55, FeatureLevels.QUEUES, Proposer.LEADER),
    SCHEDULE(56, FeatureLevels.QUEUES, Proposer.LEADER),
    STORE_DUE_TIMES(57, FeatureLevels.QUEUES, Proposer.LEADER),
    UNSCHEDULE(58, FeatureLevels.QUEUES, Proposer.LEADER),
    CREATE_TOPIC_WITH_LIFETIME(60, FeatureLevels.QUEUES, Proposer.LEADER),
    ALTER_TOPIC_WITH_LIFETIME(61, FeatureLevels.QUEUES, Proposer.LEADER),
    PUT_TOPIC_WITH_LIFETIME(62, FeatureLevels.QUEUES, Proposer.LEADER),
    BEGIN_STORE_EPOCH(70, FeatureLevels.RELEASE_0_4, Proposer.LEADER),
    COMMIT_SNAPSHOT(71, FeatureLevels.RELEASE_0_4, Proposer.LEADER),
    CUT(72, FeatureLevels.RELEASE_0_4, Proposer.LEADER),
    CREATE_TIERED_TOPIC(75, FeatureLevels.RELEASE_0_4, Proposer.LEADER),
    ALTER_TIERED_TOPIC(76, FeatureLevels.RELEASE_0_4, Proposer.LEADER),
    PUT_TIERED_TOPIC(77, FeatureLevels.RELEASE_0_4, Proposer.LEADER),
    RESUME_RETENTION(85, FeatureLevels.RELEASE_0_4, Proposer.ANY_NODE),
    ADD_TIERED_SEGMENT(80, FeatureLevels.RELEASE_0_4, Proposer.LEADER),

    TRANSACT(90, FeatureLevels.RELEASE_0_4, Proposer.LEADER),
    PREPARE(91, FeatureLevels.RELEASE_0_4, Proposer.LEADER),
    DECIDE(92, FeatureLevels.RELEASE_0_4, Proposer.LEADER),
    ABORT(93, FeatureLevels.RELEASE_0_4, Proposer.LEADER),
    FORGET_TRANSACTION(94, FeatureLevels.RELEASE_0_4, Proposer.LEADER),
    EXPIRE_TRANSACTORS(95, FeatureLevels.RELEASE_0_4, Proposer.LEADER),
    ENCRYPT_PREPARED(96, FeatureLevels.RELEASE_0_4, Proposer.LEADER),
    OPEN_CONNECTION(105, FeatureLevels.RELEASE_0_4, Proposer.LEADER),
    PUT_CLAIM(106, FeatureLevels.RELEASE_0_4, Proposer.LEADER),
    RELEASE_CLAIM(107, FeatureLevels.RELEASE_0_4, Proposer.LEADER),
    DELETE_SETTLED(108, FeatureLevels.RELEASE_0_4, Proposer.LEADER),
    CREATE_TOPIC_WITH_DELETE_SETTLED(109, FeatureLevels.RELEASE_0_4, Proposer.LEADER),
    ALTER_TOPIC_WITH_DELETE_SETTLED(110, FeatureLevels.RELEASE_0_4, Proposer.LEADER),
    PUT_TOPIC_WITH_DELETE_SETTLED(111, FeatureLevels.RELEASE_0_4, Proposer.LEADER),
    DELETE_FENCED_GROUP(112, FeatureLevels.RELEASE_0_4, Proposer.LEADER),
    TRIM(113, FeatureLevels.RELEASE_0_4, Proposer.LEADER),
    PURGE_QUEUE(114, FeatureLevels.RELEASE_0_4, Proposer.LEADER),
    CREATE_TAGGED_TOPIC(115, FeatureLevels.RELEASE_0_5, Proposer.ANY_NODE),
    ALTER_TAGGED_TOPIC(116, FeatureLevels.RELEASE_0_5, Proposer.ANY_NODE),
    PUT_TAGGED_TOPIC(117, FeatureLevels.RELEASE_0_5, Proposer.LEADER),
    DELETE_FILTERED(120, FeatureLevels.RELEASE_0_5, Proposer.LEADER),
    ELECT_KAFKA_COORDINATOR(121, FeatureLevels.RELEASE_0_5, Proposer.LEADER),
    WRITE_KAFKA_MEMBERSHIP(122, FeatureLevels.RELEASE_0_5, Proposer.LEADER),
    SET_KAFKA_OFFSETS(123, FeatureLevels.RELEASE_0_5, Proposer.LEADER),

    ALLOW_COMPACTION(125, FeatureLevels.RELEASE_0_5, Proposer.LEADER),
    ADVANCE_HORIZON(126, FeatureLevels.RELEASE_0_5, Proposer.LEADER),
    CONFIGURE_LIMITED_GROUP(63, FeatureLevels.RELEASE_0_5, Proposer.LEADER),
    ADMIT_EARLY(64, FeatureLevels.RELEASE_0_5, Proposer.LEADER),
    APPEND_ONCE(65, FeatureLevels.RELEASE_0_5, Proposer.LEADER),
    EXPIRE_DEDUPLICATION_IDS(66, FeatureLevels.RELEASE_0_5, Proposer.LEADER),
    TRANSACT_WITH_IDS(67, FeatureLevels.RELEASE_0_5, Proposer.LEADER),
    PREPARE_WITH_IDS(68, FeatureLevels.RELEASE_0_5, Proposer.LEADER),

    CONFIGURE_TAGGED_GROUP(69, FeatureLevels.RELEASE_0_6, Proposer.LEADER),
    PUT_SCHEDULE(34, FeatureLevels.RELEASE_0_6, Proposer.LEADER),
    ENCRYPT_SCHEDULE(35, FeatureLevels.RELEASE_0_6, Proposer.LEADER),
    CONTROL_SCHEDULE(36, FeatureLevels.RELEASE_0_6, Proposer.LEADER),
    TRIGGER_SCHEDULES(37, FeatureLevels.RELEASE_0_6, Proposer.LEADER),
    APPEND_OCCURRENCES(38, FeatureLevels.RELEASE_0_6, Proposer.LEADER),
    TRACK_IDLE_GROUPS(45, FeatureLevels.RELEASE_0_6, Proposer.ANY_NODE),
    ASSIGN_KAFKA_TOPICS(46, FeatureLevels.RELEASE_0_6, Proposer.LEADER),
    SET_KAFKA_GROUP_ID(49, FeatureLevels.RELEASE_0_6, Proposer.LEADER),
    BYPASS_KEYS(103, FeatureLevels.RELEASE_0_6, Proposer.LEADER),
    ACCEPT_GAP(47, FeatureLevels.RELEASE_0_6, Proposer.LEADER),

    EDIT_ACCESS_ENTRY(128, FeatureLevels.RELEASE_0_7, Proposer.ANY_NODE),
    RESTORE_QUEUE(129, FeatureLevels.RELEASE_0_7, Proposer.LEADER),
    ENCRYPT_TEXTS(130, FeatureLevels.RELEASE_0_7, Proposer.LEADER);

    /** Which nodes may propose a command in a cluster with one shard. With more shards, every node may. */
    public enum Proposer {
        /** A follower refuses the command. It forwards the client's call to the leader instead. */
        LEADER,
        /** A follower forwards the command. Every {@code ApiOperation} with the route {@code LOCAL} needs this. */
        ANY_NODE
    }

    private static final CommandType[] BY_NUMBER = byNumber();

    private final int number;
    private final int level;
    private final Proposer proposer;

    CommandType(int number, int level, Proposer proposer) {
        this.number = number;
        this.level = level;
        this.proposer = proposer;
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

    /** Returns the minimum feature level at which this type may be written. */
    public int level() {
        return level;
    }

    public Proposer proposer() {
        return proposer;
    }

    public int number() {
        return number;
    }

    /**
     * Returns the type with the given number.
     *
     * @throws IllegalArgumentException if the number is unknown, which means that a newer version of mq wrote it
     */
    public static CommandType of(int number) {
        if (number < 0 || number >= BY_NUMBER.length || BY_NUMBER[number] == null) {
            throw new IllegalArgumentException("command type %d is unknown to this version of mq".formatted(number));
        }
        return BY_NUMBER[number];
    }
}
