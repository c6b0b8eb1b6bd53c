package io.mq.bench.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a local process's resident memory from Linux's {@code /proc}. All values are empty on other systems and after
 * the process has exited.
 *
 * @param directory the process's directory in {@code /proc}
 */
public record ResidentMemory(Path directory) {

    /** Writing this value to {@code clear_refs} resets the peak to the current resident size (Linux 4.0 and later). */
    private static final String RESET_PEAK = "5";

    private static final long KIB = 1024;

    public static ResidentMemory of(long pid) {
        return new ResidentMemory(Path.of("/proc", Long.toString(pid)));
    }

    public OptionalLong bytes() {
        return field("VmRSS");
    }

    /**
     * Returns the peak resident size since process start or the last {@link #resetPeak}. Linux may underreport the peak
     * by a few hundred pages.
     */
    public OptionalLong peakBytes() {
        return field("VmHWM");
    }

    /** Resets the peak, if the operating system permits it. */
    public void resetPeak() {
        try {
            Files.writeString(directory.resolve("clear_refs"), RESET_PEAK);
        } catch (IOException e) {
            // The peak cannot be reset. That is tolerable: it then also covers the time before this call.
        }
    }

    private OptionalLong field(String name) {
        try {
            Matcher field = Pattern.compile("^%s:\\s*(\\d+) kB$".formatted(name), Pattern.MULTILINE)
                    .matcher(Files.readString(directory.resolve("status")));
            return field.find() ? OptionalLong.of(Long.parseLong(field.group(1)) * KIB) : OptionalLong.empty();
        } catch (IOException e) {
            return OptionalLong.empty();
        }
    }
}
