package io.mq.web.forward;

import io.mq.core.broker.Broker;
import io.mq.core.broker.ShutdownStarted;
import io.mq.core.broker.shard.BrokerThreads;
import io.mq.core.cluster.Leadership;
import io.mq.core.tls.NodeTls;
import io.mq.web.transport.Exchange;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Reception;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** Owns this node's {@link HttpForwarder} and the threads that handle its responses. */
@ApplicationScoped
public class HttpForwarderBean {

    /** Lets ordinary reads finish at a shutdown, so that only long polls are cancelled. */
    private static final Duration DRAIN_DELAY = Duration.ofMillis(300);

    @Inject
    private Broker broker;

    @Inject
    private NodeTls tls;

    private ExecutorService executor;
    private HttpForwarder requests;

    @PostConstruct
    void start() {
        // Use a growing pool, because a thread may block on DNS. The limit on forwarded requests bounds the pool's
        // size.
        executor = Executors.newCachedThreadPool(BrokerThreads.named("mq-web-leader"));
        requests = new HttpForwarder(
                broker.leaderships(),
                broker.status().nodeId(),
                broker.status().counters().forwarded(),
                tls.dialing(),
                connectTimeout(),
                executor);
    }

    /**
     * Returns the timeout for connecting to a leader. It is short, so that the client can soon retry on another node.
     */
    public Duration connectTimeout() {
        return Duration.ofSeconds(2);
    }

    CompletionStage<HttpForwarder.LeaderResponse> send(
            HttpForwarder.Request request, Leadership leadership, Exchange exchange) {
        return requests.send(request, leadership, exchange::cancelOnDisconnect);
    }

    /** The priority puts this observer before that of the gRPC server, which blocks until its calls have ended. */
    void onShutdown(@Observes(notifyObserver = Reception.IF_EXISTS) @Priority(1) ShutdownStarted event) {
        CompletableFuture.delayedExecutor(DRAIN_DELAY.toMillis(), TimeUnit.MILLISECONDS, executor)
                .execute(requests::drain);
    }

    @PreDestroy
    void stop() {
        requests.close();
        executor.shutdownNow();
    }
}
