package io.mq.system.chaos.heavy;

import io.mq.system.chaos.workload.GapClock;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Measures {@link HostStalls}. It uses a separate process, so that the clients' GC pauses do not count as the host's. */
final class HostProbe implements Closeable {

    /** Short compared with the delays of interest, and long enough to add little load. */
    private static final long INTERVAL_MILLIS = 50;

    private static final int WRITE_BYTES = 4096;
    private static final Path CPU_TIMES = Path.of("/proc/stat");
    private static final int STEAL_COLUMN = 8;
    private static final int TICK_MILLIS = 10;

    private final Process process;
    private final BufferedReader responses;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final GapClock clientPauses = repeat(timer, () -> {});
    private long stolenMillis;

    private HostProbe(Process process) {
        this.process = process;
        this.responses = process.inputReader(StandardCharsets.UTF_8);
    }

    static HostProbe start(Path directory) throws IOException {
        return new HostProbe(new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx32m",
                        "-XX:+UseSerialGC",
                        "-Xlog:disable",
                        "-cp",
                        System.getProperty("java.class.path"),
                        HostProbe.class.getName(),
                        directory.resolve("host-probe").toString())
                .redirectError(directory.resolve("host-probe.err").toFile())
                .start());
    }

    /** Returns the stalls since the previous call, including those that have not ended. */
    HostStalls take() throws IOException {
        process.getOutputStream().write('\n');
        process.getOutputStream().flush();
        long stolenBefore = stolenMillis;
        stolenMillis = readStolenMillis();
        return new HostStalls(readResponse(), readResponse(), stolenMillis - stolenBefore, takeDelay(clientPauses));
    }

    private long readResponse() throws IOException {
        String line = responses.readLine();
        if (line == null) {
            throw new IOException("the probe of the host has exited; see host-probe.err");
        }
        return Long.parseLong(line);
    }

    private static long readStolenMillis() throws IOException {
        if (!Files.isReadable(CPU_TIMES)) {
            return 0;
        }
        return TICK_MILLIS * Long.parseLong(Files.readAllLines(CPU_TIMES).get(0).split(" +", -1)[STEAL_COLUMN]);
    }

    @Override
    public void close() {
        timer.shutdownNow();
        process.destroyForcibly().onExit().join();
    }

    /** Answers each byte of input with the scheduling delay and the fsync time, and exits when the input ends. */
    public static void main(String[] args) throws IOException {
        ScheduledExecutorService timers = Executors.newScheduledThreadPool(2);
        try (FileChannel file =
                FileChannel.open(Path.of(args[0]), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            GapClock scheduling = repeat(timers, () -> {});
            GapClock fsyncs = repeat(timers, () -> flush(file));
            while (System.in.read() >= 0) {
                System.out.println(takeDelay(scheduling));
                System.out.println(takeDelay(fsyncs));
            }
        } finally {
            timers.shutdownNow();
        }
    }

    private static void flush(FileChannel file) {
        try {
            file.write(ByteBuffer.allocate(WRITE_BYTES), 0);
            file.force(true);
        } catch (IOException e) {
            // Without the exit, the failure would look like an endless stall.
            System.err.println(e);
            System.exit(1);
        }
    }

    private static GapClock repeat(ScheduledExecutorService timer, Runnable action) {
        GapClock clock = new GapClock();
        Runnable step = () -> {
            action.run();
            clock.recordProgress(System.nanoTime());
        };
        var _ = timer.scheduleWithFixedDelay(step, 0, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        return clock;
    }

    private static long takeDelay(GapClock clock) {
        long longest = clock.longestMillisAt(System.nanoTime());
        clock.begin();
        return Math.max(0, longest - INTERVAL_MILLIS);
    }
}
