package io.mq.jms.internal.client;

import io.mq.client.Message;
import io.mq.client.MqClient;
import io.mq.client.MqException;
import io.mq.client.Producer;
import io.mq.client.ProducerConfig;
import io.mq.client.Transaction;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Sends the messages of all sessions of a client outside their transactions, each exactly once. Thread-safe.
 *
 * <p>A busy topic gets a {@link Producer}, which batches concurrent sends. Any other message is a transaction of its
 * own. The broker remembers each producer for days, so one producer for every reply queue would exhaust its limit.
 */
public final class Publisher {
    /** The number of synchronous sends after which a topic counts as busy. */
    private static final int BUSY_SENDS = 16;

    /** Each producer needs one of the socket's 1,000 streams. */
    private static final int TOPICS_MAX = 256;

    /** A producer is replaced only after this time without a send, so that many busy topics cause no churn. */
    private static final Duration IDLE = Duration.ofSeconds(30);

    private static final CompletableFuture<Void> SENT = CompletableFuture.completedFuture(null);

    private final MqClient client;
    private final Duration timeout;

    /** Least recently used first. Also the lock for the counters of each sender. */
    private final Map<String, TopicSender> senders = new LinkedHashMap<>(16, 0.75f, true);

    private final class TopicSender {
        final String topic;
        long sends;
        long usedNanos;
        int pending;
        boolean hasFailed;
        volatile boolean isBusy;
        volatile Producer producer;

        TopicSender(String topic) {
            this.topic = topic;
        }

        synchronized Producer open() {
            if (producer == null) {
                producer = client.producer(ProducerConfig.builder(topic)
                        .deliveryTimeout(timeout)
                        .blockMax(timeout)
                        .build());
            }
            return producer;
        }

        /** A sender with pending sends must stay, or a later send could overtake them. */
        boolean isReplaceable() {
            return pending == 0 && (producer == null || hasFailed || System.nanoTime() - usedNanos > IDLE.toNanos());
        }

        void close() {
            if (producer != null) {
                producer.close(Duration.ZERO);
            }
        }
    }

    Publisher(MqClient client, Duration timeout) {
        this.client = client;
        this.timeout = timeout;
    }

    /** Sends a message. The method may block until it is stored, and may throw instead of failing the future. */
    public CompletableFuture<Void> send(String topic, Message message, boolean isAsynchronous) {
        TopicSender sender = begin(topic, isAsynchronous);
        if (sender == null) {
            return commit(transaction -> transaction.send(topic, message));
        }
        CompletableFuture<Void> sent = new CompletableFuture<>();
        try {
            sender.open().send(message, (published, failure) -> {
                end(sender, failure);
                if (failure == null) {
                    sent.complete(null);
                } else {
                    sent.completeExceptionally(failure);
                }
            });
        } catch (RuntimeException e) {
            end(sender, e);
            throw e;
        }
        return sent;
    }

    /** Commits a transaction with this content, and returns a completed future. */
    public CompletableFuture<Void> commit(Consumer<Transaction> content) {
        try (Transaction transaction = client.transaction(Duration.ZERO)) {
            content.accept(transaction);
            transaction.commit();
        }
        return SENT;
    }

    /** Counts a send, and returns its sender if the topic is busy. */
    private TopicSender begin(String topic, boolean isAsynchronous) {
        synchronized (senders) {
            TopicSender sender = senders.get(topic);
            if (sender != null && sender.hasFailed && sender.pending == 0) {
                senders.remove(topic).close();
            } else if (sender == null && senders.size() >= TOPICS_MAX && !tryEvict()) {
                return null;
            }
            sender = senders.computeIfAbsent(topic, TopicSender::new);
            sender.isBusy = sender.isBusy || isAsynchronous || ++sender.sends > BUSY_SENDS;
            if (!sender.isBusy) {
                return null;
            }
            sender.usedNanos = System.nanoTime();
            sender.pending++;
            return sender;
        }
    }

    private boolean tryEvict() {
        Optional<TopicSender> idle =
                senders.values().stream().filter(TopicSender::isReplaceable).findFirst();
        idle.ifPresent(sender -> senders.remove(sender.topic).close());
        return idle.isPresent();
    }

    /** After a failure the producer may have stopped for good, unless only the message was at fault. */
    private void end(TopicSender sender, RuntimeException failure) {
        synchronized (senders) {
            sender.pending--;
            sender.hasFailed =
                    failure instanceof MqException refused && !refused.reason().endsWith("_TOO_LARGE");
        }
    }
}
