package io.mq.cli.node;

import io.mq.cli.shell.ExitException;
import io.mq.cli.shell.PrivateFiles;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Lets one command at a time change the contexts. A provider may accept a refresh token only once, and end the session
 * if it sees the token again.
 */
public final class ContextLock {

    /** Longer than a renewal at a provider that does not answer. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(45);

    /** Longer than a normal renewal, and short enough for Ctrl-C. */
    private static final Duration EXIT_WAIT_MAX = Duration.ofSeconds(3);

    private static final long RETRY_MILLIS = 20;

    /** A file lock belongs to the whole process. */
    private static final ReentrantLock IN_PROCESS = new ReentrantLock();

    private ContextLock() {}

    static <T> T holding(Path file, Supplier<T> change) {
        IN_PROCESS.lock();
        try (FileChannel channel = PrivateFiles.openForLocking(file)) {
            acquire(channel, file);
            return change.get();
        } catch (IOException e) {
            throw ExitException.failed(file + " cannot be locked", e);
        } finally {
            IN_PROCESS.unlock();
        }
    }

    private static void acquire(FileChannel channel, Path file) throws IOException {
        long start = System.nanoTime();
        while (channel.tryLock() == null) {
            if (System.nanoTime() - start > WAIT_MAX.toNanos()) {
                throw new UnavailableException(
                        "another mq command keeps %s locked; resume or end that command".formatted(file));
            }
            try {
                Thread.sleep(RETRY_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted");
            }
        }
    }

    /** Lets a renewal finish before the process exits, because the old refresh token may already be spent. */
    public static void awaitRelease() {
        try {
            if (IN_PROCESS.tryLock(EXIT_WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS)) {
                IN_PROCESS.unlock();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
