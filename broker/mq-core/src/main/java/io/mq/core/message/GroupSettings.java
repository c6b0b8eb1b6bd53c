package io.mq.core.message;

import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The settings of a consumer group. Only {@code kind} and {@code filter} apply to log groups.
 *
 * @param filter a message selector, or the empty string for all messages
 * @param prefetch the maximum number of unsettled messages per worker, if the worker does not specify its own limit
 */
public record GroupSettings(GroupRecord.Kind kind, String filter, Duration lease, int prefetch, RetryPolicy retries) {
    public static final int PREFETCH_MAX = 100_000;

    public static final GroupSettings DEFAULTS =
            new GroupSettings(GroupRecord.Kind.LOG, "", Duration.ofSeconds(30), 10, RetryPolicy.DEFAULTS);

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
            Optional<Integer> brakePercent) {

        /** Returns whether the change includes a setting that only queue groups have. */
        public boolean isForQueues() {
            return Stream.of(lease, prefetch, maxAttempts, backoff, backoffMax, afterLastAttempt, brakePercent)
                    .anyMatch(Optional::isPresent);
        }
    }

    public GroupSettings {
        filter = Packer.asStored(filter);
        lease = requireLease("lease", lease);
        Bounds.require("prefetch", prefetch, 1, PREFETCH_MAX);
    }

    public static Duration requireLease(String field, Duration lease) {
        return Bounds.require(field, lease, Duration.ofMillis(100), Duration.ofHours(12), "100ms to 12h");
    }

    public boolean isQueue() {
        return kind == GroupRecord.Kind.QUEUE;
    }

    public GroupSettings asQueue() {
        return new GroupSettings(GroupRecord.Kind.QUEUE, filter, lease, prefetch, retries);
    }

    public GroupSettings withFilter(String other) {
        return new GroupSettings(kind, other, lease, prefetch, retries);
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
                        change.brakePercent.orElse(retries.brakePercent())));
    }

    public void pack(Packer out) {
        retries.pack(out.add(kind.name()).add(filter).add(lease).add(prefetch));
    }

    public static GroupSettings unpack(Unpacker in) {
        return new GroupSettings(
                GroupRecord.Kind.valueOf(in.nextText()),
                in.nextText(),
                in.nextDuration(),
                in.nextInt(),
                RetryPolicy.unpack(in));
    }
}
