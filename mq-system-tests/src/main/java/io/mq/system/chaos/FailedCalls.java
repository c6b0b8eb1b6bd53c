package io.mq.system.chaos;

import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** How calls have failed that were made without mq's own client. Thread-safe. */
final class FailedCalls {

    /** After which a caller calls again, and the one with which it gives up by itself. */
    private static final Set<Code> PASSING =
            Set.of(Code.UNAVAILABLE, Code.DEADLINE_EXCEEDED, Code.ABORTED, Code.CANCELLED);

    private final Map<Code, Integer> counts = new TreeMap<>();
    private Optional<Status> lasting = Optional.empty();

    synchronized void add(Status status) {
        counts.merge(status.getCode(), 1, Integer::sum);
        if (lasting.isEmpty() && !PASSING.contains(status.getCode())) {
            lasting = Optional.of(status);
        }
    }

    /** Does something again and again until a call fails, and notes how. */
    void repeatUntilOne(Runnable calls) {
        try {
            while (true) {
                calls.run();
            }
        } catch (StatusRuntimeException broken) {
            add(broken.getStatus());
        }
    }

    /** The first failure after which a caller would not call again. */
    synchronized Optional<Status> lasting() {
        return lasting;
    }

    /** How often there was which status. */
    @Override
    public synchronized String toString() {
        return counts.toString();
    }
}
