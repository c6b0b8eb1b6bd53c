package io.mq.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests clients that use the application's executor or thread factory. */
class ApplicationThreadsTest extends WithRealBroker {

    /** Has one thread and no queue, so it rejects tasks while a listener runs. */
    private final ExecutorService tiny = new ThreadPoolExecutor(
            1, 1, 0, TimeUnit.SECONDS, new SynchronousQueue<>(), task -> new Thread(task, "application"));

    private final AtomicInteger rejections = new AtomicInteger();
    private final Executor rejecting = task -> {
        rejections.incrementAndGet();
        throw new RejectedExecutionException("stopped");
    };

    @AfterEach
    void stopExecutor() {
        tiny.shutdownNow();
    }

    private MqClient.Builder builder() {
        return MqClient.forAddress("127.0.0.1", broker.port());
    }

    /** Runs a consumer and a worker whose listeners wait for the client, and returns the names of their threads. */
    private Set<String> listenerThreads(MqClient.Builder builder) {
        Set<String> threads = ConcurrentHashMap.newKeySet();
        List<String> consumed = new CopyOnWriteArrayList<>();
        admin.createTopic("replies", 1).join();
        try (MqClient own = builder.build()) {
            Producer replies = own.producer("replies");
            Runnable reply = () -> {
                threads.add(Thread.currentThread().getName());
                replies.send(Message.of("reply")).join();
                replies.flush();
            };
            work(own, config().concurrency(4), message -> reply.run());
            own.consumer(ConsumerConfig.alone(TOPIC).build()).listen(message -> {
                reply.run();
                consumed.add(message.payloadText());
            });
            publish("a", "b", "c", "d");

            eventually(() -> assertThat(consumed).containsExactly("a", "b", "c", "d"));
            eventually(() -> assertThat(settled).containsExactlyInAnyOrder("a DONE", "b DONE", "c DONE", "d DONE"));
        }
        assertThat(deliveries).hasSize(4);
        return threads;
    }

    @Test
    void listenersShareABoundedExecutorThatStaysOpen() {
        assertThat(listenerThreads(builder().executor(tiny))).containsExactly("application");
        assertThat(tiny.isShutdown()).isFalse();
    }

    @Test
    void callerRunsExecutorDoesNotBlockTheEventLoop() {
        assertThat(listenerThreads(builder().executor(Runnable::run))).containsExactly("mq-client-callbacks");
    }

    @Test
    void listenersRunOnThreadsOfTheFactory() {
        assertThat(listenerThreads(builder().threadFactory(task -> new Thread(task, "application"))))
                .containsExactly("application");
    }

    @Test
    void ownThreadsReplaceAStoppedFactoryAndCallbackExecutor() {
        assertThat(listenerThreads(builder().threadFactory(task -> null).callbackExecutor(rejecting)))
                .containsExactlyInAnyOrder("mq-client-callbacks", "mq-client-worker");
    }

    @Test
    void clientClosesAndReleasesItsMessagesWhileTheExecutorRejects() {
        try (MqClient own = builder().executor(rejecting).deadline(HOUR).build()) {
            work(own, config(), message -> {});
            own.consumer(ConsumerConfig.alone(TOPIC).build()).listen(message -> deliveries.add("log"));
            publish("a");
            eventually(() -> assertThat(rejections).hasValueGreaterThan(10));
        }
        assertThat(deliveries).isEmpty();

        work(config(), message -> {});

        eventually(() -> assertThat(settled).contains("a DONE"));
    }

    @Test
    void closingAWorkerInterruptsItsListenerOnTheExecutor() {
        CompletableFuture<Void> interrupted = new CompletableFuture<>();
        try (MqClient own = builder().executor(tiny).build()) {
            QueueWorker worker = work(own, config(), message -> {
                try {
                    interrupted.get();
                } catch (InterruptedException e) {
                    interrupted.complete(null);
                }
            });
            publish("a");
            eventually(() -> assertThat(deliveries).hasSize(1));

            worker.close(Duration.ZERO);

            assertThat(interrupted).succeedsWithin(Duration.ofSeconds(30));
        }
    }
}
