package io.mq.web;

import jakarta.servlet.AsyncContext;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Delays {@link AsyncContext#complete} until the thread that dispatched the request has returned, as the Servlet
 * specification requires. This works around a bug in Grizzly's own servlet container, which only the tests use. That
 * container completes at once and recycles request objects that are still in use, so a later request gets no response.
 */
final class DeferredCompletion implements Filter {

    /** Completes when the current worker thread has finished its task. */
    private static final ThreadLocal<CompletableFuture<Void>> TASK_END = new ThreadLocal<>();

    /** Creates the worker pool that a server with this filter must use. */
    static ExecutorService workers(String name, int count) {
        return new ThreadPoolExecutor(
                count, count, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> new Thread(task, name)) {
            @Override
            protected void beforeExecute(Thread thread, Runnable task) {
                TASK_END.set(new CompletableFuture<>());
            }

            @Override
            protected void afterExecute(Runnable task, Throwable failure) {
                TASK_END.get().complete(null);
            }
        };
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        CompletableFuture<Void> dispatched = TASK_END.get();
        var wrapped = new HttpServletRequestWrapper((HttpServletRequest) request) {
            @Override
            public AsyncContext startAsync(ServletRequest asyncRequest, ServletResponse asyncResponse) {
                return completingAfter(dispatched, super.startAsync(asyncRequest, asyncResponse));
            }
        };
        chain.doFilter(wrapped, response);
    }

    private static AsyncContext completingAfter(CompletableFuture<Void> dispatched, AsyncContext context) {
        return (AsyncContext) Proxy.newProxyInstance(
                AsyncContext.class.getClassLoader(),
                new Class<?>[] {AsyncContext.class},
                (proxy, method, arguments) -> method.getName().equals("complete")
                        ? dispatched.thenRun(context::complete)
                        : method.invoke(context, arguments));
    }
}
