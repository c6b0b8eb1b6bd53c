package io.mq.system.chaos.kafka;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import io.mq.system.chaos.workload.Findings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Creates Kafka's clients with short timeouts, and runs each on its own thread until this object is closed. */
final class KafkaClients implements AutoCloseable {

    /** A client notices a paused or isolated node only by this timeout. It exceeds the slow disks' fsync time. */
    private static final int REQUEST_TIMEOUT_MILLIS = 5000;

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    private final Map<String, Object> common;
    private final Findings findings;
    private final List<Thread> threads = new ArrayList<>();

    private volatile boolean isClosed;

    /** A client's loop, which ends when its thread is interrupted. */
    interface Loop {
        void run() throws InterruptedException, ExecutionException;
    }

    KafkaClients(List<String> addresses, Findings findings) {
        this.findings = findings;
        this.common = Map.of(
                "bootstrap.servers", String.join(",", addresses),
                "request.timeout.ms", REQUEST_TIMEOUT_MILLIS,
                "socket.connection.setup.timeout.ms", 1000,
                "socket.connection.setup.timeout.max.ms", 2000,
                "reconnect.backoff.max.ms", 300,
                "retry.backoff.max.ms", 300);
    }

    Admin admin() {
        return Admin.create(with(Map.of("default.api.timeout.ms", 120_000)));
    }

    /** Creates an idempotent producer that retries forever. */
    Producer<byte[], byte[]> producer(String codec) {
        Map<String, Object> settings = with(Map.of(
                "enable.idempotence",
                true,
                "compression.type",
                codec,
                "linger.ms",
                0,
                "delivery.timeout.ms",
                Integer.MAX_VALUE,
                "max.block.ms",
                Integer.MAX_VALUE));
        return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    Consumer<byte[], byte[]> consumer(Map<String, Object> more) {
        Map<String, Object> settings = with(Map.of(
                "enable.auto.commit", false, "auto.offset.reset", "earliest", "allow.auto.create.topics", false));
        settings.putAll(more);
        return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    private Map<String, Object> with(Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(common);
        settings.putAll(more);
        return settings;
    }

    /** Starts a loop. Any failure is a finding, because Kafka's clients retry all errors that a fault may cause. */
    void start(String name, Loop loop) {
        Thread thread = Thread.ofPlatform().name(name).daemon().unstarted(() -> {
            try {
                loop.run();
            } catch (InterruptedException | InterruptException e) {
                Thread.currentThread().interrupt();
            } catch (ExecutionException | RuntimeException e) {
                if (!isClosed) {
                    findings.lost(1, "%s failed: %s".formatted(name, Throwables.getStackTraceAsString(e)));
                }
            }
        });
        threads.add(thread);
        thread.start();
    }

    boolean isClosed() {
        return isClosed;
    }

    /** Stops the loops. New clients can still be created. */
    @Override
    public void close() {
        isClosed = true;
        threads.forEach(Thread::interrupt);
        threads.forEach(thread -> Uninterruptibles.joinUninterruptibly(thread, STOP_TIMEOUT));
    }
}
