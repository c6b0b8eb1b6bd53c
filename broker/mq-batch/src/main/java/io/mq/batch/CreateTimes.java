package io.mq.batch;

/** Collects the create times of a batch's records, for its {@link TimeBound}. */
final class CreateTimes {

    private long latestMillis = RecordCodec.NO_CREATE_TIME;
    private boolean isOnEveryRecord = true;

    /** @param millis negative if the record has no create time */
    void add(long millis) {
        latestMillis = Math.max(latestMillis, millis);
        isOnEveryRecord &= millis >= 0;
    }

    void declareIn(RecordBatch batch) {
        if (latestMillis >= 0) {
            batch.declareCreateTimes(latestMillis, isOnEveryRecord);
        }
    }
}
