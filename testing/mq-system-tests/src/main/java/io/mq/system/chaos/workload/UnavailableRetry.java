package io.mq.system.chaos.workload;

import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Retries calls that fail with UNAVAILABLE, for example during an election.
 *
 * @param limit the time after which the failure is thrown to the caller
 */
public record UnavailableRetry(Duration limit) {

    private static final Duration RETRY_DELAY = Duration.ofMillis(300);

    public <T> T call(Supplier<T> call) {
        long end = System.nanoTime() + limit.toNanos();
        while (true) {
            try {
                return call.get();
            } catch (StatusRuntimeException e) {
                if (e.getStatus().getCode() != Code.UNAVAILABLE || System.nanoTime() > end) {
                    throw e;
                }
                LockSupport.parkNanos(RETRY_DELAY.toNanos());
            }
        }
    }
}
