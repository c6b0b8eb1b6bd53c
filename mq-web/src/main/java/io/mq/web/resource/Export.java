package io.mq.web.resource;

import io.mq.core.capacity.Holder;
import io.mq.core.capacity.Permits;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.queue.admin.Listing;
import io.mq.web.problem.Problem;
import io.mq.web.representation.Encoding;
import io.mq.web.representation.MessageBody;
import io.mq.web.representation.QueueJson.QueuedMessage;
import io.mq.web.response.BodySource;
import jakarta.ws.rs.core.Response;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Streams all pages of a listing, one message per line, as fast as the client reads. Holds one page in memory. */
final class Export implements BodySource {

    static final String MEDIA_TYPE = "application/x-ndjson";

    /** The largest page size that a listing allows. */
    static final int PAGE_SIZE = 1000;

    /**
     * The timeout for reading a page. Also limits how long a page is retried after temporary errors, such as an
     * exceeded quota or a leader election.
     */
    static final Duration PAGE_TIMEOUT = Duration.ofSeconds(30);

    private final Function<String, CompletableFuture<Listing>> pages;
    private final Executor executor;
    private final MessageBody lines;
    private String nextToken;

    /**
     * Creates an export whose first page is already loaded.
     *
     * @param pages loads the page for a page token. The futures that it returns must complete on {@code executor}.
     */
    Export(Listing first, Function<String, CompletableFuture<Listing>> pages, Encoding encoding, Executor executor) {
        this.pages = pages;
        this.executor = executor;
        this.lines = new MessageBody(encoding);
        add(first);
    }

    /**
     * Starts an export. The first page is read before the response begins, so that a failure to read it can set the
     * HTTP status.
     */
    static CompletionStage<Response> send(
            Responder responder, Function<String, CompletableFuture<Listing>> pages, Encoding encoding) {
        Permits exports = responder.exchange().permits().exports();
        Holder client = responder.exchange().client();
        exports.acquire(client);
        return CompletableFuture.completedFuture("")
                .thenCompose(pages)
                .<Response>thenCompose(first -> responder.stream(
                        Response.ok().type(MEDIA_TYPE),
                        new Export(first, pages, encoding, responder.exchange().executor())))
                .whenComplete((sent, failure) -> exports.release(client));
    }

    private void add(Listing page) {
        page.messages()
                .forEach(message ->
                        lines.appendJson(QueuedMessage.of(message, lines)).appendText("\n"));
        nextToken = page.nextToken();
    }

    @Override
    public CompletableFuture<ByteBuffer> next() {
        if (!lines.isEmpty() || nextToken.isEmpty()) {
            return lines.next();
        }
        return page(Duration.ZERO, System.nanoTime() + PAGE_TIMEOUT.toNanos())
                .thenAccept(this::add)
                .exceptionally(failure -> {
                    // Status 200 has already been sent, so report the failure in a final line of the body.
                    lines.appendJson(Map.of("error", Problem.of(refusal(failure))))
                            .appendText("\n");
                    nextToken = "";
                    return null;
                })
                .thenApply(added -> ByteBuffer.allocate(0));
    }

    private CompletableFuture<Listing> page(Duration delay, long endNanos) {
        return CompletableFuture.supplyAsync(
                        () -> nextToken,
                        CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, executor))
                .thenCompose(pages)
                .exceptionallyCompose(failure -> {
                    BrokerException e = refusal(failure);
                    return e.retryAfter()
                            .filter(pause -> e.reason() != Reason.SHUTTING_DOWN
                                    && pause.toNanos() < endNanos - System.nanoTime())
                            .map(pause -> page(pause, endNanos))
                            .orElseThrow(() -> e);
                });
    }

    private static BrokerException refusal(Throwable failure) {
        return Failures.toBrokerException(failure, "the messages cannot be listed");
    }
}
