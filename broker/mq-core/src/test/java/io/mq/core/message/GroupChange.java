package io.mq.core.message;

import java.util.Optional;

/** Builds a {@link GroupSettings.Change}. A setting that is omitted or null stays as it is. */
public final class GroupChange {

    private GroupRecord.Kind kind;
    private String filter;
    private Integer maxAttempts;
    private Double rateLimit;
    private Integer concurrencyLimit;
    private RetryPolicy.AfterLastAttempt afterLastAttempt;

    public GroupChange kind(GroupRecord.Kind value) {
        kind = value;
        return this;
    }

    public GroupChange filter(String value) {
        filter = value;
        return this;
    }

    public GroupChange maxAttempts(Integer value) {
        maxAttempts = value;
        return this;
    }

    public GroupChange afterLastAttempt(RetryPolicy.AfterLastAttempt value) {
        afterLastAttempt = value;
        return this;
    }

    public GroupChange limits(double rate, int concurrency) {
        rateLimit = rate;
        concurrencyLimit = concurrency;
        return this;
    }

    public GroupSettings.Change build() {
        return new GroupSettings.Change(
                Optional.ofNullable(kind),
                Optional.ofNullable(filter),
                Optional.empty(),
                Optional.empty(),
                Optional.ofNullable(maxAttempts),
                Optional.empty(),
                Optional.empty(),
                Optional.ofNullable(afterLastAttempt),
                Optional.empty(),
                Optional.ofNullable(rateLimit),
                Optional.ofNullable(concurrencyLimit));
    }
}
