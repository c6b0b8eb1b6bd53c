package io.mq.ejb.s3;

import io.mq.core.task.DaemonThreads;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;

/**
 * Aborts a request that the server has stopped reading. Socket timeouts cover only reads. The SDK's own timeouts limit
 * the total time, which a rate-limited upload may exceed. They also interrupt the thread, which closes the file being
 * uploaded.
 */
final class WriteTimeoutClient implements SdkHttpClient {

    private static final int CHECKS_PER_TIMEOUT = 4;

    private final SdkHttpClient client;
    private final Duration timeout;
    private final Set<WatchedRequest> running = ConcurrentHashMap.newKeySet();
    private final ScheduledThreadPoolExecutor timer =
            new ScheduledThreadPoolExecutor(1, DaemonThreads.named("mq-s3-timeout"));

    WriteTimeoutClient(SdkHttpClient client, Duration timeout) {
        this.client = client;
        this.timeout = timeout;
        timer.setRemoveOnCancelPolicy(true);
    }

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        return new WatchedRequest(request);
    }

    @Override
    public void close() {
        timer.shutdown();
        // An orderly close of a TLS connection would wait for a stalled write.
        running.forEach(WatchedRequest::abort);
        client.close();
    }

    private final class WatchedRequest implements ExecutableHttpRequest {

        private final ExecutableHttpRequest request;
        private volatile long progressNanos = System.nanoTime();

        /** Time spent waiting for the caller's content does not count. */
        private volatile boolean isReadingContent;

        private volatile boolean isTimedOut;

        WatchedRequest(HttpExecuteRequest original) {
            HttpExecuteRequest.Builder watched = HttpExecuteRequest.builder().request(original.httpRequest());
            original.contentStreamProvider()
                    .ifPresent(content -> watched.contentStreamProvider(() -> watch(content.newStream())));
            request = client.prepareRequest(watched.build());
        }

        private InputStream watch(InputStream content) {
            return new FilterInputStream(content) {
                @Override
                public int read(byte[] target, int from, int length) throws IOException {
                    isReadingContent = true;
                    try {
                        return in.read(target, from, length);
                    } finally {
                        progressNanos = System.nanoTime();
                        isReadingContent = false;
                    }
                }
            };
        }

        @Override
        public HttpExecuteResponse call() throws IOException {
            long periodNanos = timeout.toNanos() / CHECKS_PER_TIMEOUT;
            Future<?> checks =
                    timer.scheduleWithFixedDelay(this::check, periodNanos, periodNanos, TimeUnit.NANOSECONDS);
            running.add(this);
            try {
                return request.call();
            } catch (IOException | RuntimeException e) {
                if (isTimedOut) {
                    throw new SocketTimeoutException(
                            "timed out after %d ms without progress".formatted(timeout.toMillis()));
                }
                throw e;
            } finally {
                running.remove(this);
                checks.cancel(false);
            }
        }

        private void check() {
            if (!isReadingContent && System.nanoTime() - progressNanos > timeout.toNanos()) {
                isTimedOut = true;
                abort();
            }
        }

        @Override
        public void abort() {
            request.abort();
        }
    }
}
