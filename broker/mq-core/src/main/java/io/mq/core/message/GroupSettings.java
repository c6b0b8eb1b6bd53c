package io.mq.core.message;

import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The settings of a consumer group. Only the kind, the filter and the pause apply to log groups.
 *
 * @param filter a message selector, or the empty string for all messages
 * @param prefetch the maximum number of unsettled messages per worker, if the worker does not specify its own limit
 */
public record GroupSettings(
        GroupRecord.Kind kind,
        String filter,
        Duration lease,
        int prefetch,
        RetryPolicy retries,
        DeliveryLimits limits) {
    public static final int PREFETCH_MAX = 100_000;

    public static final GroupSettings DEFAULTS =
            new GroupSettings(GroupRecord.Kind.LOG, "", Duration.ofSeconds(30), 10, RetryPolicy.DEFAULTS);

    private static final String LIMITS_MARKER = "LIMITS";

    /** A partial update of the settings. An empty field leaves that setting unchanged. */
    public record Change(
            Optional<GroupRecord.Kind> kind,
            Optional<String> filter,
            Optional<Duration> lease,
            Optional<Integer> prefetch,
            Optional<Integer> maxAttempts,
            Optional<Duration> backoff,
            Optional<Duration> backoffMax,
            Optional<RetryPolicy.AfterLastAttempt> afterLastAttempt,
            Optional<Integer> brakePercent,
            Optional<Double> rateLimit,
            Optional<Integer> concurrencyLimit) {

        /** Returns whether the change includes a setting that only queue groups have. */
        public boolean isForQueues() {
            return Stream.of(
                            lease,
                            prefetch,
                            maxAttempts,
                            backoff,
                            backoffMax,
                            afterLastAttempt,
                            brakePercent,
                            rateLimit,
                            concurrencyLimit)
                    .anyMatch(Optional::isPresent);
        }
    }

    public GroupSettings {
        filter = Packer.asStored(filter);
        lease = requireLease("lease", lease);
        Bounds.require("prefetch", prefetch, 1, PREFETCH_MAX);
    }

    public GroupSettings(GroupRecord.Kind kind, String filter, Duration lease, int prefetch, RetryPolicy retries) {
        this(kind, filter, lease, prefetch, retries, DeliveryLimits.NONE);
    }

    public static Duration requireLease(String field, Duration lease) {
        return Bounds.require(field, lease, Duration.ofMillis(100), Duration.ofHours(12), "100ms to 12h");
    }

    public boolean isQueue() {
        return kind == GroupRecord.Kind.QUEUE;
    }

    public GroupSettings asQueue() {
        return new GroupSettings(GroupRecord.Kind.QUEUE, filter, lease, prefetch, retries, limits);
    }

    public GroupSettings withFilter(String other) {
        return new GroupSettings(kind, other, lease, prefetch, retries, limits);
    }

    public GroupSettings withPause(Optional<GroupPause> pause) {
        return withLimits(new DeliveryLimits(limits.rate(), limits.concurrency(), pause));
    }

    public GroupSettings withLimits(DeliveryLimits other) {
        return new GroupSettings(kind, filter, lease, prefetch, retries, other);
    }

    public boolean hasLimits() {
        return !limits.equals(DeliveryLimits.NONE);
    }

    public GroupSettings with(Change change) {
        return new GroupSettings(
                change.kind.orElse(kind),
                change.filter.orElse(filter),
                change.lease.orElse(lease),
                change.prefetch.orElse(prefetch),
                new RetryPolicy(
                        change.maxAttempts.orElse(retries.maxAttempts()),
                        change.backoff.orElse(retries.backoff()),
                        change.backoffMax.orElse(retries.backoffMax()),
                        change.afterLastAttempt.orElse(retries.afterLastAttempt()),
                        change.brakePercent.orElse(retries.brakePercent())),
                new DeliveryLimits(
                        change.rateLimit.orElse(limits.rate()),
                        change.concurrencyLimit.orElse(limits.concurrency()),
                        limits.pause()));
    }

    /** Settings without limits have the encoding of mq 0.4.0. Others have a marker and the limits in front of it. */
    public void pack(Packer out) {
        if (hasLimits()) {
            limits.pack(out.add(LIMITS_MARKER));
        }
        retries.pack(out.add(kind.name()).add(filter).add(lease).add(prefetch));
    }

    public static GroupSettings unpack(Unpacker in) {
        String first = in.nextText();
        if (first.equals(LIMITS_MARKER)) {
            DeliveryLimits limits = DeliveryLimits.unpack(in);
            return unpack(in).withLimits(limits);
        }
        return new GroupSettings(
                GroupRecord.Kind.valueOf(first),
                in.nextText(),
                in.nextDuration(),
                in.nextInt(),
                RetryPolicy.unpack(in));
    }
}
