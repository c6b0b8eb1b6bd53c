package io.mq.web.transport;

import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.WriteListener;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import java.io.IOException;

/** Reports blocking writes to the {@link Exchange}, so that it can disconnect a client that does not read. */
final class MeteredResponse extends HttpServletResponseWrapper {

    /** Large writes are split, so that the progress of a slow client is visible. */
    private static final int WRITE_BYTES_MAX = 32 << 10;

    private interface Write {
        void run() throws IOException;
    }

    private final Exchange exchange;

    MeteredResponse(HttpServletResponse response, Exchange exchange) {
        super(response);
        this.exchange = exchange;
    }

    @Override
    public ServletOutputStream getOutputStream() throws IOException {
        return new Output(super.getOutputStream());
    }

    @Override
    public void flushBuffer() throws IOException {
        meter(0, super::flushBuffer);
    }

    /** Discards what is written for a client that is gone. JAX-RS would log an exception with its stack trace. */
    private void meter(int bytes, Write write) {
        if (exchange.isClosed()) {
            return;
        }
        exchange.written(bytes);
        try {
            write.run();
            exchange.sent(bytes);
        } catch (IOException e) {
            exchange.abort();
        }
    }

    private final class Output extends ServletOutputStream {

        private final ServletOutputStream out;

        Output(ServletOutputStream out) {
            this.out = out;
        }

        @Override
        public void write(int b) {
            meter(1, () -> out.write(b));
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            for (int done = 0; done < length; done += WRITE_BYTES_MAX) {
                int from = offset + done;
                int count = Math.min(WRITE_BYTES_MAX, length - done);
                meter(count, () -> out.write(bytes, from, count));
            }
        }

        @Override
        public void flush() {
            meter(0, out::flush);
        }

        @Override
        public void close() {
            meter(0, out::close);
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void setWriteListener(WriteListener listener) {
            throw new IllegalStateException("this stream supports only blocking writes");
        }
    }
}
