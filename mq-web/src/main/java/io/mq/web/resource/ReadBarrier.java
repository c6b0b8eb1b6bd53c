package io.mq.web.resource;

import io.mq.core.broker.Broker;
import io.mq.core.error.BrokerException;
import io.mq.web.transport.HttpLimit;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Keeps a request from reading stale state in a cluster. The read waits until this node has applied every change that
 * was acknowledged before the request arrived. A waiting request holds no thread, so a node that has lost its quorum
 * still answers health checks.
 */
@Dependent
public class ReadBarrier {

    /** How long a read waits for this node to catch up. This is long enough for an election. */
    private static final long TIMEOUT_SECONDS = 5;

    /** The maximum number of waiting requests. Each uses about 30 KiB in the servlet container, or 15 MiB in total. */
    private static final int WAITING_MAX = 512;

    private static final Semaphore WAITING = new Semaphore(WAITING_MAX);

    @Inject
    private Broker broker;

    @Inject
    private Responder responder;

    /** Runs the read on an HTTP worker thread once this node is up to date. */
    <T> CompletionStage<T> read(Supplier<T> read) {
        return readAsync(() -> CompletableFuture.completedFuture(read.get()));
    }

    /** Like {@link #read}, for a read that is itself asynchronous. */
    <T> CompletionStage<T> readAsync(Supplier<CompletionStage<T>> read) {
        if (!WAITING.tryAcquire()) {
            throw HttpLimit.CONSISTENT_READS.refusal(WAITING_MAX);
        }
        // Calling catchUp() inside the chain releases the permit even if the call throws.
        CompletableFuture<Boolean> outcome = CompletableFuture.completedFuture(null)
                .thenCompose(admitted -> catchUp())
                .whenComplete((isCaughtUp, failure) -> WAITING.release());
        return responder.after(outcome).thenCompose(isCaughtUp -> {
            if (!isCaughtUp) {
                throw BrokerException.notLeading("the cluster cannot reach consensus at the moment; retry");
            }
            return BrokerException.confirming(read);
        });
    }

    /** Completes with false if this node does not catch up in time. Tests override it to simulate a lost quorum. */
    protected CompletableFuture<Boolean> catchUp() {
        return broker.caughtUp().thenApply(done -> true).completeOnTimeout(false, TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }
}
