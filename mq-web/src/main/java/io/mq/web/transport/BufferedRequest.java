package io.mq.web.transport;

import jakarta.servlet.AsyncContext;
import jakarta.servlet.AsyncEvent;
import jakarta.servlet.AsyncListener;
import jakarta.servlet.ReadListener;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/** A request whose body is in memory. If JAX-RS suspends the request, this class reports when it has ended. */
final class BufferedRequest extends HttpServletRequestWrapper implements AsyncListener {

    private final ServletInputStream body;
    private final Runnable onAsyncEnd;
    private boolean wasSuspended;

    BufferedRequest(HttpServletRequest request, List<ByteBuffer> body, Runnable onAsyncEnd) {
        super(request);
        this.body = new Body(body);
        this.onAsyncEnd = onAsyncEnd;
    }

    @Override
    public ServletInputStream getInputStream() {
        return body;
    }

    boolean wasSuspended() {
        return wasSuspended;
    }

    @Override
    public AsyncContext startAsync(ServletRequest request, ServletResponse response) {
        AsyncContext context = super.startAsync(request, response);
        context.addListener(this);
        wasSuspended = true;
        return context;
    }

    @Override
    public void onComplete(AsyncEvent event) {
        onAsyncEnd.run();
    }

    @Override
    public void onError(AsyncEvent event) {
        onAsyncEnd.run();
    }

    @Override
    public void onTimeout(AsyncEvent event) {}

    @Override
    public void onStartAsync(AsyncEvent event) {}

    private static final class Body extends ServletInputStream {

        /** The unread blocks. None of them is empty. */
        private final Queue<ByteBuffer> blocks;

        Body(List<ByteBuffer> blocks) {
            this.blocks = new ArrayDeque<>(blocks);
        }

        @Override
        public int read() {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] target, int offset, int length) {
            if (isFinished()) {
                return length == 0 ? 0 : -1;
            }
            ByteBuffer block = blocks.element();
            int count = Math.min(length, block.remaining());
            block.get(target, offset, count);
            if (!block.hasRemaining()) {
                blocks.remove();
            }
            return count;
        }

        @Override
        public boolean isFinished() {
            return blocks.isEmpty();
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void setReadListener(ReadListener listener) {
            throw new IllegalStateException("the body has already been received");
        }
    }
}
