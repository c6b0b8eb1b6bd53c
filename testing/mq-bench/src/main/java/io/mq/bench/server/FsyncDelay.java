package io.mq.bench.server;

import io.mq.batch.DurationParser;
import io.mq.bench.process.CleanupStack;
import io.mq.testkit.cluster.FaultShim;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/**
 * The option that makes a fast disk sync as slowly as a network disk.
 *
 * <p>It does not delay {@code msync}. Kafka calls that for two indexes at each flush, even if they are unchanged, so a
 * delay would overstate Kafka's cost.
 */
public final class FsyncDelay {

    /** With a longer delay, brokers time out while they start. */
    private static final Duration MAX = Duration.ofMillis(100);

    @Option(
            names = "--fsync-delay",
            paramLabel = "DURATION",
            converter = ToDelay.class,
            description = "Add this time, such as 2ms, to each fsync and fdatasync of the brokers that the benchmark"
                    + " starts. At most 100ms. Needs Linux and gcc. Default: none.")
    private Duration delay = Duration.ZERO;

    public boolean isSet() {
        return !delay.isZero();
    }

    /** Returns the command prefix for the brokers, which is empty without a delay. It works until this JVM exits. */
    public List<String> launcher() throws IOException {
        if (!isSet()) {
            return List.of();
        }
        FaultShim shim = FaultShim.build(CleanupStack.untilExit().temporaryDirectory());
        shim.delayFsync(delay);
        return shim.sharedCommandPrefix();
    }

    /** Returns the delay as a member of the results, or nothing without a delay. */
    public Map<String, Object> toResults() {
        return isSet() ? Map.of("fsync_delay_ms", delay.toMillis()) : Map.of();
    }

    /** Returns a phrase for reports. */
    public String description() {
        return "%d ms added to each fsync".formatted(delay.toMillis());
    }

    static final class ToDelay implements ITypeConverter<Duration> {

        @Override
        public Duration convert(String text) {
            Duration parsed = parse(text)
                    .filter(value -> value.compareTo(MAX) <= 0)
                    .orElseThrow(() -> new TypeConversionException(
                            "'%s' is not a duration from 0ms to %dms, such as 2ms".formatted(text, MAX.toMillis())));
            if (!parsed.isZero() && !FaultShim.isPossible()) {
                throw new TypeConversionException("a delay needs Linux, and gcc with the C library's headers"
                        + " (Debian and Ubuntu: apt-get install gcc libc6-dev)");
            }
            return parsed;
        }

        private static Optional<Duration> parse(String text) {
            try {
                return Optional.of(DurationParser.parse(text));
            } catch (IllegalArgumentException e) {
                return Optional.empty();
            }
        }
    }
}
