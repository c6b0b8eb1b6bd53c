package io.mq.web.forward;

import io.mq.core.broker.Broker;
import io.mq.core.broker.ShutdownStarted;
import io.mq.core.broker.shard.BrokerThreads;
import io.mq.core.cluster.Leadership;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.tls.NodeTls;
import io.mq.web.transport.Exchange;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Reception;
import jakarta.inject.Inject;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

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
        CompletableFuture<HttpForwarder.LeaderResponse> sent =
                requests.send(request, leadership, exchange::cancelOnDisconnect);
        if (!request.isQueueReceive()) {
            return sent;
        }
        return sent.thenCompose(response -> exchange.confirmClient().thenApply(isConnected -> {
            if (isConnected || response.status() != HttpURLConnection.HTTP_OK) {
                return response;
            }
            var _ = LeaseTokens.read(response.body(), executor)
                    .thenAccept(tokens -> release(tokens, request, leadership));
            throw BrokerException.of(Reason.OUTCOME_UNKNOWN, "the client has disconnected");
        }));
    }

    /** Returns messages to the queue on behalf of a client that has left. If that fails, their leases expire. */
    private void release(List<String> tokens, HttpForwarder.Request receive, Leadership leadership) {
        if (tokens.isEmpty()) {
            return;
        }
        String target = receive.target().replaceFirst("/receive/?(\\?.*)?$", "/settle");
        // The client's own content type may name another charset.
        Map<String, List<String>> headers =
                new HashMap<>(receive.without("Content-Type").headers());
        headers.put("Content-Type", List.of("application/json"));
        byte[] body = tokens.stream()
                .map(token -> "{\"token\":\"%s\",\"action\":\"release\"}".formatted(token))
                .collect(Collectors.joining(",", "{\"results\":[", "]}"))
                .getBytes(StandardCharsets.UTF_8);
        var _ = requests.send(new HttpForwarder.Request("POST", target, headers, body), leadership, call -> {})
                .thenAccept(response -> response.body().close());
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
