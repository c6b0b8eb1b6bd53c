package io.mq.client;

import io.mq.batch.Compression;
import io.mq.shaded.io.netty.channel.epoll.Epoll;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/** The application that {@link ClassLoaderTest} deploys. It can use only the client and the JDK. */
public final class IsolatedApplication {

    private IsolatedApplication() {}

    /** Returns the payloads that a consumer and a worker received, an error code, and whether epoll is available. */
    public static List<Object> run(int port, Executor container) {
        MqClient.forTarget("127.0.0.1:" + port).tls().build().close();
        try (MqClient client =
                MqClient.forAddress("127.0.0.1", port).executor(container).build()) {
            for (Compression codec : Compression.values()) {
                client.producer(ProducerConfig.builder("mails")
                                .compression(codec)
                                .build())
                        .send(Message.of("a")
                                .withHeader(
                                        "padding",
                                        GroupSettings.QUEUE.toString().repeat(100)))
                        .join();
            }
            CompletableFuture<String> consumed = new CompletableFuture<>();
            CompletableFuture<String> worked = new CompletableFuture<>();
            client.consumer(ConsumerConfig.alone("mails").build()).listen(message -> {
                client.admin().describeTopic("mails").join();
                if (message.offset() == Compression.values().length - 1) {
                    consumed.complete(message.payloadText());
                }
            });
            client.worker(
                    WorkerConfig.group("senders", "mails").build(), message -> worked.complete(message.payloadText()));
            return List.of(consumed.join(), worked.join(), errorCode(client), Epoll.isAvailable());
        }
    }

    private static String errorCode(MqClient client) {
        try {
            return client.admin().describeTopic("missing").join().toString();
        } catch (CompletionException e) {
            return ((MqException) e.getCause()).code().name();
        }
    }
}
