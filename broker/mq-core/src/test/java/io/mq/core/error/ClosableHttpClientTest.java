package io.mq.core.error;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ClosableHttpClientTest {

    @Test
    void closingEndsTheThread() {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        ClosableHttpClient client = new ClosableHttpClient(HttpClient.newBuilder());
        List<Thread> started = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !before.contains(thread) && thread.getName().startsWith("HttpClient"))
                .toList();
        assertThat(started).isNotEmpty();

        client.close();

        await().until(() -> started.stream().noneMatch(Thread::isAlive));
    }

    /** The cookie manager stands for the application's objects. */
    @Test
    void closedClientRetainsNothingEvenIfItIsStillReachable() {
        CookieManager cookies = new CookieManager();
        WeakReference<Object> application = new WeakReference<>(cookies);
        ClosableHttpClient client =
                new ClosableHttpClient(HttpClient.newBuilder().cookieHandler(cookies));
        cookies = null;

        client.close();

        try {
            await().until(() -> {
                System.gc();
                return application.refersTo(null);
            });
        } finally {
            Reference.reachabilityFence(client);
        }
    }

    @Test
    void closedClientSendsNothingAndCanBeClosedAgain() {
        ClosableHttpClient client = new ClosableHttpClient(HttpClient.newBuilder());
        client.close();
        client.close();

        HttpRequest request =
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:1/")).build();
        assertThatThrownBy(client.sendAsync(request, BodyHandlers.discarding())::join)
                .hasCauseInstanceOf(IOException.class)
                .hasMessageContaining("the node is stopping");
    }
}
