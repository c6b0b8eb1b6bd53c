package io.mq.web;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.queue.ListedMessage;
import io.mq.core.queue.Listing;
import io.mq.web.QueueJson.QueuedMessage;
import jakarta.json.bind.Jsonb;
import jakarta.json.bind.JsonbBuilder;
import jakarta.ws.rs.core.StreamingOutput;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/** Writes all pages of a listing, a message to a line, with one page in memory and as fast as the client reads. */
final class Export implements StreamingOutput {

    static final String MEDIA_TYPE = "application/x-ndjson";

    /** The largest that a listing has. */
    static final int PAGE_SIZE = 1000;

    /** Each keeps one of the HTTP server's threads, of which there are 32. */
    private static final int EXPORTS_MAX = 4;

    /** How long a page may take, and how long a quota or an election is waited for. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final Semaphore ROOM = new Semaphore(EXPORTS_MAX);
    private static final Jsonb JSON = JsonbBuilder.create();

    private final Function<String, CompletableFuture<Listing>> pages;
    private final Encoding encoding;

    /** @param pages by their token */
    Export(Function<String, CompletableFuture<Listing>> pages, Encoding encoding) {
        this.pages = pages;
        this.encoding = encoding;
    }

    /** @throws BrokerException only before anything is written, so that it becomes the answer's status */
    @Override
    public void write(OutputStream out) throws IOException {
        if (!ROOM.tryAcquire()) {
            throw BrokerException.of(
                            Reason.BROKER_BUSY,
                            "%d exports run at this node already; ask again later, or list by pages"
                                    .formatted(EXPORTS_MAX))
                    .retryAfter(Duration.ofSeconds(1));
        }
        try {
            writeFrom(page(""), out);
        } finally {
            ROOM.release();
        }
    }

    private void writeFrom(Listing first, OutputStream out) throws IOException {
        try {
            for (Listing page = first;
                    page != null;
                    page = page.nextToken().isEmpty() ? null : awaitPage(page.nextToken())) {
                for (ListedMessage message : page.messages()) {
                    writeLine(QueuedMessage.of(message, encoding), out);
                }
            }
        } catch (BrokerException e) {
            // The status has been sent, and the container would end the body as if it were whole.
            writeLine(Map.of("error", Problem.of(e)), out);
        }
    }

    private static void writeLine(Object value, OutputStream out) throws IOException {
        out.write((JSON.toJson(value) + "\n").getBytes(StandardCharsets.UTF_8));
    }

    private Listing awaitPage(String token) {
        long endNanos = System.nanoTime() + PATIENCE.toNanos();
        while (true) {
            try {
                return page(token);
            } catch (BrokerException e) {
                LockSupport.parkNanos(e.retryAfter()
                        .map(Duration::toNanos)
                        .filter(pause -> e.reason() != Reason.SHUTTING_DOWN && pause < endNanos - System.nanoTime())
                        .orElseThrow(() -> e));
            }
        }
    }

    private Listing page(String token) {
        try {
            return pages.apply(token)
                    .orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                    .join();
        } catch (CompletionException e) {
            throw Failures.refusal(e, "the messages cannot be listed");
        }
    }
}
