package io.mq.web.response;

import io.mq.web.transport.Chunks;
import io.mq.web.transport.Exchange;
import io.mq.web.transport.HttpMemory;
import jakarta.ws.rs.HttpMethod;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerRequestFilter;
import jakarta.ws.rs.ext.Provider;
import jakarta.ws.rs.ext.WriterInterceptor;
import jakarta.ws.rs.ext.WriterInterceptorContext;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * Charges GET responses, such as lists and metrics, to the memory budget during serialization. A response that does not
 * fit is rejected before any of it is sent. Responses to other HTTP methods are counted but never rejected, because
 * their requests have already taken effect.
 */
@Provider
public class ResponseLimit implements ContainerRequestFilter, WriterInterceptor {

    private static final String MEMORY = HttpMemory.Charge.class.getName();

    @Override
    public void filter(ContainerRequestContext request) {
        if (request.getMethod().equals(HttpMethod.GET)
                && request.getProperty(Exchange.ATTRIBUTE) instanceof Exchange exchange) {
            request.setProperty(MEMORY, exchange.responseMemory());
        }
    }

    @Override
    public void aroundWriteTo(WriterInterceptorContext context) throws IOException {
        if (!(context.getProperty(MEMORY) instanceof HttpMemory.Charge memory)) {
            context.proceed();
            return;
        }
        OutputStream out = context.getOutputStream();
        Chunks body = new Chunks() {
            @Override
            public void write(byte[] bytes, int offset, int length) {
                memory.growToOrRefuse(size() + length);
                super.write(bytes, offset, length);
            }
        };
        context.setOutputStream(body);
        try {
            context.proceed();
        } finally {
            context.setOutputStream(out);
        }
        for (ByteBuffer block : body.take()) {
            out.write(block.array(), block.arrayOffset(), block.limit());
        }
    }
}
