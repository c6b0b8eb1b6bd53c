package io.mq.system.kafka;

import static io.mq.core.error.ExpectedErrors.type;

import io.mq.testkit.process.Ports;
import io.mq.testkit.process.ServerOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A single node of Apache Kafka, run from the jars that mq-bench-kafka collects. */
public final class ApacheKafka implements AutoCloseable {

    private static final Path LIBRARIES =
            Path.of("../mq-bench-kafka/target/lib/*").toAbsolutePath();

    private static final Duration START_TIMEOUT = Duration.ofMinutes(4);

    private final Path directory;
    private final String address = "127.0.0.1:" + Ports.free();
    private volatile Process process;

    private ApacheKafka(Path directory) throws IOException {
        this.directory = directory;
        Files.writeString(directory.resolve("server.properties"), """
                process.roles=broker,controller
                node.id=1
                listeners=PLAINTEXT://%s,CONTROLLER://127.0.0.1:%d
                controller.listener.names=CONTROLLER
                controller.quorum.voters=1@127.0.0.1:%<d
                log.dirs=data
                offsets.topic.replication.factor=1
                offsets.topic.num.partitions=1
                transaction.state.log.replication.factor=1
                transaction.state.log.min.isr=1
                transaction.state.log.num.partitions=1
                log.cleaner.dedupe.buffer.size=2000000
                group.initial.rebalance.delay.ms=0
                group.consumer.session.timeout.ms=%d
                group.consumer.min.session.timeout.ms=%<d
                group.consumer.heartbeat.interval.ms=%d
                group.consumer.min.heartbeat.interval.ms=%<d
                """.formatted(
                        address, Ports.free(), HistoryConsumer.SESSION_MILLIS, HistoryConsumer.HEARTBEAT_MILLIS));
        process = launch("kafka.tools.StorageTool format -c server.properties -t bXEtZGlmZmVyZW50aWFsMQ");
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException("cannot format Kafka's storage: " + Files.readString(directory.resolve("kafka.out")));
        }
    }

    public static ApacheKafka start(Path directory) throws IOException {
        ApacheKafka kafka = new ApacheKafka(directory);
        try {
            kafka.open();
            return kafka;
        } catch (RuntimeException e) {
            kafka.close();
            throw e;
        }
    }

    public String address() {
        return address;
    }

    /** Returns when the node has a group coordinator. Asking for one makes Kafka create its offsets topic. */
    private void open() {
        process = launch("kafka.Kafka server.properties");
        WithKafka.eventually()
                .atMost(START_TIMEOUT)
                .ignoreExceptionsMatching(type(SocketException.class))
                .until(() -> {
                    try (WireClient client = new WireClient(address)) {
                        return new Operations(client).findCoordinator("any").isSuccess();
                    }
                });
    }

    void restart() {
        process.destroy();
        // A node that does not stop in time is killed.
        process.onExit().completeOnTimeout(process, 1, TimeUnit.MINUTES).join();
        close();
        open();
    }

    private Process launch(String mainClassAndArguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ServerOptions.QUICK_START);
        command.addAll(List.of("-Xmx512m", "-XX:+UseSerialGC", "-cp", LIBRARIES.toString()));
        command.addAll(List.of(mainClassAndArguments.split(" ")));
        try {
            return new ProcessBuilder(command)
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(directory.resolve("kafka.out").toFile())
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
