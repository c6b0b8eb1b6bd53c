package io.mq.core.broker.shard;

/**
 * Statistics about the recovery at startup.
 *
 * @param commands the number of commands replayed from the journal
 * @param bytes the number of journal bytes read
 * @param nanos the duration of the recovery, including loading the checkpoint
 */
public record RecoverySummary(long commands, long bytes, long nanos) {

    public RecoverySummary plus(RecoverySummary other) {
        return new RecoverySummary(commands + other.commands, bytes + other.bytes, nanos + other.nanos);
    }
}
