package io.mq.client.internal.support;

/** The server's error reasons that the client handles specially. {@code docs/reference/errors.md} lists all reasons. */
public final class Reasons {

    /** The batch or one of its records is invalid. */
    public static final String INVALID_BATCH = "INVALID_BATCH";

    /** The message or its key exceeds a size limit. */
    public static final String MESSAGE_TOO_LARGE = "MESSAGE_TOO_LARGE";

    /** The message's headers are too many or too large. */
    public static final String HEADERS_TOO_LARGE = "HEADERS_TOO_LARGE";

    /** A newer stream with the same producer id was opened. */
    public static final String PRODUCER_FENCED = "PRODUCER_FENCED";

    public static final String PRODUCER_NOT_FOUND = "PRODUCER_NOT_FOUND";

    /** A newer stream with the same consumer id was opened. */
    public static final String MEMBER_FENCED = "MEMBER_FENCED";

    /** The batch's sequence number is not the next one that the server expects. */
    public static final String SEQUENCE_GAP = "SEQUENCE_GAP";

    /** The server ended the subscription because the consumer accepted no messages for too long. */
    public static final String SUBSCRIBER_STALLED = "SUBSCRIBER_STALLED";

    /** The message was already settled, or leased again. */
    public static final String LEASE_LOST = "LEASE_LOST";

    /** The server is short of memory, or too many calls are waiting. */
    public static final String BROKER_BUSY = "BROKER_BUSY";

    /** The request needs a higher feature level, or the node is older than this library. */
    public static final String UPGRADE_UNFINISHED = "UPGRADE_UNFINISHED";

    /** A setting's limit is reached, or a memory share is full. */
    public static final String LIMIT_REACHED = "LIMIT_REACHED";

    /** The server's disk is nearly full. */
    public static final String DISK_FULL = "DISK_FULL";

    /** The user has exceeded a quota. */
    public static final String QUOTA_EXCEEDED = "QUOTA_EXCEEDED";

    /** No request with this transaction id has taken effect, or ever will. */
    public static final String TRANSACTION_ROLLED_BACK = "TRANSACTION_ROLLED_BACK";

    /** The transaction was never prepared, or is complete. */
    public static final String TRANSACTION_NOT_FOUND = "TRANSACTION_NOT_FOUND";

    /** The transaction is prepared, so it cannot be forgotten. */
    public static final String TRANSACTION_UNDECIDED = "TRANSACTION_UNDECIDED";

    /** The topic does not exist, or was deleted during the call. */
    public static final String TOPIC_NOT_FOUND = "TOPIC_NOT_FOUND";

    /** The node has no leader to ask, or is behind. The request has not taken effect. */
    public static final String NOT_LEADER = "NOT_LEADER";

    private Reasons() {}
}
