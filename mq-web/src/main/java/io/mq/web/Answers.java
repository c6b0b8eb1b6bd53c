package io.mq.web;

import io.mq.core.error.BrokerException;
import io.mq.web.transport.Exchange;
import io.mq.web.transport.HttpMemory;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Turns the broker's futures into the response of one request. The thread that completes a future also runs what depends on
 * it, JAX-RS included, and may be the journal's. So resources pass every future through this class, which continues on one of
 * the HTTP server's worker threads.
 */
public final class Answers {

    /** Added to what a read lacked, for what it loads next. */
    private static final int RETRY_MARGIN_BYTES = 64 << 10;

    private final Exchange exchange;
    private final HttpServletResponse response;
    private final boolean isHead;

    Answers(Exchange exchange, HttpServletResponse response, boolean isHead) {
        this.exchange = exchange;
        this.response = response;
        this.isHead = isHead;
    }

    Exchange exchange() {
        return exchange;
    }

    /** Completes as the given stage does, but on a worker thread, also if it fails. */
    <T> CompletableFuture<T> after(CompletionStage<T> stage) {
        return stage.whenCompleteAsync((value, failure) -> {}, exchange.executor())
                .toCompletableFuture();
    }

    <T, R> CompletionStage<R> of(CompletionStage<T> content, Function<T, R> answer) {
        return after(content).thenApply(answer);
    }

    /**
     * Reads messages within the memory budget. If the read fails for lack of memory, waits for that memory and reads again.
     *
     * @param read must ask its argument whether it may hold so many bytes, and must have no effect if it may not
     */
    <T> CompletableFuture<T> load(Function<LongPredicate, CompletionStage<T>> read) {
        HttpMemory.Charge memory = exchange.responseMemory();
        AtomicLong lacking = new AtomicLong();
        LongPredicate budget = bytes -> {
            if (bytes == 0) {
                memory.resize(0);
            } else if (!memory.tryGrowTo(bytes)) {
                lacking.set(bytes);
                return false;
            }
            return true;
        };
        return after(read.apply(budget))
                .exceptionallyCompose(failure -> lacking.get() == 0
                        ? CompletableFuture.failedFuture(failure)
                        : exchange.awaitResponseMemory(lacking.get() + RETRY_MARGIN_BYTES)
                                .thenCompose(granted -> load(read)));
    }

    /**
     * As {@link #load}, for a read whose size is known only afterwards. Its result is charged or dropped on the thread that
     * read it, so that each of those threads holds at most one result that is not charged.
     */
    <T> CompletableFuture<T> loadAndMeasure(Supplier<CompletionStage<T>> read, ToLongFunction<T> bytes) {
        return load(budget -> read.get().thenApply(result -> {
            if (!budget.test(bytes.applyAsLong(result))) {
                throw new NoMemoryException();
            }
            return result;
        }));
    }

    /** The error for a response that does not fit the memory budget. */
    BrokerException noMemory() {
        return exchange.responseMemory().refusal();
    }

    /** Sends JSON with messages in it. The entity gets their keys and payloads from {@link MessageBody#encode}. */
    <R> CompletionStage<R> sendJson(Encoding encoding, Function<MessageBody, R> entity) {
        MessageBody body = new MessageBody(encoding);
        return send(Response.ok().type(MediaType.APPLICATION_JSON), body.appendJson(entity.apply(body)));
    }

    <R> CompletionStage<R> send(Response.ResponseBuilder head, MessageBody body) {
        exchange.responseMemory().resize(body.heldBytes());
        return stream(head, body);
    }

    /**
     * Writes the response past JAX-RS, whose writers cannot pause for a slow client.
     *
     * @return completes with null when the response is written, which leaves JAX-RS only to end the request
     */
    <R> CompletionStage<R> stream(Response.ResponseBuilder builder, BodySource body) {
        Response head = builder.build();
        response.setStatus(head.getStatus());
        head.getStringHeaders().forEach((name, values) -> {
            response.setHeader(name, values.get(0));
            values.stream().skip(1).forEach(value -> response.addHeader(name, value));
        });
        if (body.length() >= 0) {
            response.setContentLengthLong(body.length());
        }
        return new BodyPump(exchange, response, body).start(!isHead).thenApply(ended -> null);
    }

    /** Never reaches a client: {@link #load} reads again. */
    private static final class NoMemoryException extends RuntimeException {

        private static final long serialVersionUID = 1;
    }
}
