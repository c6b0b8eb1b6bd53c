package io.mq.web.grizzly;

import static org.glassfish.grizzly.http.HttpServerFilter.RESPONSE_COMPLETE_EVENT;

import io.mq.web.transport.Exchange;
import io.mq.web.transport.HttpMemory;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import org.glassfish.grizzly.CompletionHandler;
import org.glassfish.grizzly.EmptyCompletionHandler;
import org.glassfish.grizzly.OutputSink;
import org.glassfish.grizzly.WriteHandler;
import org.glassfish.grizzly.filterchain.FilterChainContext;
import org.glassfish.grizzly.http.HttpContent;
import org.glassfish.grizzly.http.HttpContext;
import org.glassfish.grizzly.http.HttpRequestPacket;
import org.glassfish.grizzly.http.HttpResponsePacket;
import org.glassfish.grizzly.http.Method;
import org.glassfish.grizzly.memory.Buffers;

/** Queues responses in Grizzly without blocking, and reports the queued and sent bytes to their {@link Exchange}. */
final class ResponseWrites {

    private static final Logger LOG = System.getLogger(ResponseWrites.class.getName());

    private ResponseWrites() {}

    /** Lets the container queue the response to this request without limit. */
    static void makeNonBlocking(FilterChainContext filters, HttpRequestPacket request) {
        HttpContext blocking = request.getProcessingState().getHttpContext();
        HttpContext context = HttpContext.newInstance(
                blocking.getContextStorage(), new AlwaysWritable(), blocking.getCloseable(), request);
        request.getProcessingState().setHttpContext(context.attach(filters));
    }

    /** Charges the content that the container is writing. */
    static void charge(FilterChainContext filters, HttpMemory responses) {
        // Do not count the body of a HEAD response. The HTTP codec drops that body without calling the completion
        // handler.
        if (filters.getMessage() instanceof HttpContent content
                && content.getContent().hasRemaining()
                && content.getHttpHeader() instanceof HttpResponsePacket response
                && response.getRequest().getMethod() != Method.HEAD
                && response.getRequest().getAttribute(Exchange.ATTRIBUTE) instanceof Exchange exchange) {
            if (responses.isExhausted() && exchange.hasLargeBacklog()) {
                exchange.abort();
            }
            int bytes = content.getContent().remaining();
            exchange.written(bytes);
            // The container sets no completion handler when it writes content, so no handler is overwritten here.
            filters.getTransportContext().setCompletionHandler(countSent(exchange, bytes));
        }
    }

    /** Sends a whole response. Updates the exchange itself, because a filter does not see its own writes and events. */
    static void send(FilterChainContext filters, HttpResponsePacket response, Shortcut.Reply reply, Exchange exchange) {
        try {
            byte[] body = reply.render(response);
            exchange.written(body.length);
            filters.write(
                    HttpContent.create(response, true, Buffers.wrap(filters.getMemoryManager(), body)),
                    countSent(exchange, body.length));
            exchange.completeResponse();
            filters.notifyDownstream(RESPONSE_COMPLETE_EVENT);
        } catch (RuntimeException e) {
            LOG.log(Level.DEBUG, "A response was aborted", e);
            exchange.abort();
        }
        filters.resume(filters.getStopAction());
    }

    private static <T> CompletionHandler<T> countSent(Exchange exchange, int bytes) {
        return new EmptyCompletionHandler<>() {
            @Override
            public void completed(T result) {
                exchange.sent(bytes);
            }

            @Override
            public void failed(Throwable failure) {
                exchange.close();
            }
        };
    }

    /**
     * An output sink that always claims to be writable, because Grizzly blocks the writing thread while a sink is not
     * writable.
     */
    private static final class AlwaysWritable implements OutputSink {

        @Override
        public boolean canWrite() {
            return true;
        }

        @Override
        @SuppressWarnings("deprecation")
        public boolean canWrite(int length) {
            return true;
        }

        @Override
        public void notifyCanWrite(WriteHandler handler) {
            throw new IllegalStateException("this sink is always writable");
        }

        @Override
        @SuppressWarnings("deprecation")
        public void notifyCanWrite(WriteHandler handler, int length) {
            notifyCanWrite(handler);
        }
    }
}
