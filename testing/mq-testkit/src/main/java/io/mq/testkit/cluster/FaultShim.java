package io.mq.testkit.cluster;

import io.mq.testkit.process.Programs;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * A preloaded library that delays the fsync calls or shifts the wall clock of one process. Each fault replaces the
 * previous one. Requires Linux and {@code gcc} with the C library's headers.
 */
public final class FaultShim {

    private static final String SOURCE = "fault-shim.c";
    private static final String LIBRARY = "fault-shim.so";
    private static final String CONTROL = "fault-shim.control";

    /** Preloads the library of the working directory. The path is relative, because it must not contain spaces. */
    public static final List<String> COMMAND_PREFIX = List.of("env", "LD_PRELOAD=./" + LIBRARY);

    private final Path control;

    private FaultShim(Path control) {
        this.control = control;
    }

    /** Returns whether this machine can build the library. */
    public static boolean isPossible() {
        return System.getProperty("os.name").equals("Linux")
                && Programs.tryRun("gcc -fsyntax-only -include dlfcn.h -x c /dev/null");
    }

    /** Builds the library in the working directory of a process that has not started yet. */
    public static FaultShim build(Path directory) throws IOException {
        Path source = Files.createDirectories(directory).resolve(SOURCE);
        try (InputStream resource = FaultShim.class.getResourceAsStream(SOURCE)) {
            Files.write(source, resource.readAllBytes());
        }
        String library = directory.resolve(LIBRARY).toString();
        Programs.run(List.of("gcc", "-shared", "-fPIC", "-O2", "-o", library, source.toString(), "-ldl"));
        FaultShim shim = new FaultShim(directory.resolve(CONTROL));
        shim.repair();
        return shim;
    }

    /**
     * Returns a command prefix that preloads this library in any working directory, so that processes can share it.
     *
     * @throws IOException if the library cannot be loaded, which the dynamic linker would only warn about
     */
    public List<String> sharedCommandPrefix() throws IOException {
        Path library = control.toAbsolutePath().resolveSibling(LIBRARY);
        List<String> prefix = List.of("env", "LD_PRELOAD=" + library, "FAULT_SHIM_CONTROL=" + control.toAbsolutePath());
        String mappings = Programs.run(Stream.concat(prefix.stream(), Stream.of("cat", "/proc/self/maps"))
                .toList());
        if (!mappings.contains(CONTROL)) {
            throw new IOException(library + " cannot be preloaded; set java.io.tmpdir to a directory that allows"
                    + " execution and has no space or colon in its path");
        }
        return prefix;
    }

    public void delayFsync(Duration delay) throws IOException {
        write(delay.toMillis(), 0);
    }

    public void hangFsync() throws IOException {
        write(Long.MAX_VALUE, 0);
    }

    /** Steps the wall clock. The monotonic clock is not affected. */
    public void shiftClock(Duration offset) throws IOException {
        write(0, offset.toSeconds());
    }

    /** Corrects the clock, and releases the fsync calls that are waiting. */
    public void repair() throws IOException {
        write(0, 0);
    }

    private void write(long fsyncDelayMillis, long clockOffsetSeconds) throws IOException {
        ByteBuffer contents = ByteBuffer.allocate(2 * Long.BYTES).order(ByteOrder.nativeOrder());
        contents.putLong(fsyncDelayMillis).putLong(clockOffsetSeconds);
        // The process has mapped the file, and would crash if it were truncated.
        Files.write(control, contents.array(), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    }
}
