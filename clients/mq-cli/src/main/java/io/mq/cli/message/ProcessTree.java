package io.mq.cli.message;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/** Ends a shell and its descendants. Not thread-safe. */
final class ProcessTree {

    private static final Duration POLL = Duration.ofMillis(50);

    /**
     * The shell comes first, or it could run its next command and report success. Its descendants are remembered,
     * because they cannot be found once it has exited.
     */
    private final Set<ProcessHandle> processes = new LinkedHashSet<>();

    ProcessTree(Process shell) {
        processes.add(shell.toHandle());
    }

    /** Sends SIGTERM, waits for the processes, and kills those that outlast the grace. An interrupt does not shorten it. */
    void terminate(Duration grace) {
        findDescendants();
        processes.forEach(ProcessHandle::destroy);
        long until = System.nanoTime() + grace.toNanos();
        boolean isInterrupted = false;
        while (processes.stream().anyMatch(ProcessTree::isRunning) && System.nanoTime() - until < 0) {
            isInterrupted |= Thread.interrupted();
            LockSupport.parkNanos(POLL.toNanos());
        }
        kill();
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    void kill() {
        findDescendants();
        processes.forEach(ProcessHandle::destroyForcibly);
    }

    private void findDescendants() {
        List.copyOf(processes).stream()
                .filter(ProcessHandle::isAlive)
                .flatMap(ProcessHandle::descendants)
                .forEach(processes::add);
    }

    /** A zombie counts as alive, but has no command. In a container without an init process, it is never reaped. */
    private static boolean isRunning(ProcessHandle process) {
        return process.isAlive() && process.info().command().isPresent();
    }
}
