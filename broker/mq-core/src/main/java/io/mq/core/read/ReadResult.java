package io.mq.core.read;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.storage.OffsetOutOfRangeException;
import io.mq.core.storage.cache.SegmentNotCachedException;
import java.io.IOException;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The outcome of a read at an offset. A caller tests for the outcomes that it handles specially, and leaves the others
 * to {@link #orEmpty} or {@link #orThrow}, so that it cannot mistake an unreadable record for a deleted one.
 */
public sealed interface ReadResult<T> {

    record Found<T>(T value) implements ReadResult<T> {}

    /** Retention or a trim has deleted the offset. An offset beyond the log's end has this outcome too. */
    record Deleted<T>(OffsetOutOfRangeException range) implements ReadResult<T> {}

    /** The offset has no usable record, for example because its producer sent malformed data. */
    record NoRecord<T>() implements ReadResult<T> {}

    /** This node cannot read the stored data. A repair or another replica may still provide it. */
    record Damaged<T>(IOException cause, Supplier<BrokerException> reporter) implements ReadResult<T> {

        /** Wraps an error that needs no further report. Its cause must be an {@link IOException}. */
        public static <T> Damaged<T> reported(BrokerException error) {
            return new Damaged<>((IOException) error.getCause(), () -> error);
        }

        /** Reports the failure to the node's health check, and returns the error for the client. */
        public BrokerException report() {
            return reporter.get();
        }
    }

    /** The segment is being downloaded from tiered storage. The caller must keep its position and read again. */
    record Downloading<T>(SegmentNotCachedException miss) implements ReadResult<T> {}

    /** Returns whether there is nothing at the offset, so that reading again is pointless. */
    default boolean isGone() {
        return this instanceof Deleted || this instanceof NoRecord;
    }

    default boolean isDamaged() {
        return this instanceof Damaged;
    }

    default boolean isDownloading() {
        return this instanceof Downloading;
    }

    default Optional<SegmentNotCachedException> findDownload() {
        return this instanceof Downloading<T> downloading ? Optional.of(downloading.miss()) : Optional.empty();
    }

    /**
     * Returns the value.
     *
     * @throws BrokerException if the data is deleted or damaged
     * @throws SegmentNotCachedException during a download, so that {@code DownloadWaits} repeats the whole request
     */
    default T orThrow() {
        return switch (this) {
            case Found(T value) -> value;
            case Downloading(SegmentNotCachedException miss) -> throw miss;
            case Damaged<T> damaged -> throw damaged.report();
            case Deleted(OffsetOutOfRangeException range) ->
                throw BrokerException.of(
                        Reason.OFFSET_OUT_OF_RANGE,
                        "%s; request an offset in this range, whose end is the offset of the next message"
                                .formatted(range.getMessage()),
                        Map.of("start", Long.toString(range.start()), "end", Long.toString(range.end())));
            case NoRecord<T> _ -> throw new NoSuchElementException("the offset has no record");
        };
    }

    /** Like {@link #orThrow}, but returns empty if the data {@linkplain #isGone is gone}. */
    default Optional<T> orEmpty() {
        return isGone() ? Optional.empty() : Optional.of(orThrow());
    }

    /** Like {@link #orEmpty}, but also returns empty for damaged data. */
    default Optional<T> unlessDamaged() {
        return isDamaged() ? Optional.empty() : orEmpty();
    }

    default <R> ReadResult<R> map(Function<T, R> convert) {
        return flatMap(value -> new Found<>(convert.apply(value)));
    }

    @SuppressWarnings("unchecked") // Only Found holds a value.
    default <R> ReadResult<R> flatMap(Function<T, ReadResult<R>> next) {
        return this instanceof Found<T> found ? next.apply(found.value()) : (ReadResult<R>) this;
    }
}
