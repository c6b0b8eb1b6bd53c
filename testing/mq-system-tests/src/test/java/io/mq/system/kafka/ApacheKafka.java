package io.mq.system.kafka;

import io.mq.testkit.process.Ports;
import io.mq.testkit.process.ServerOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A single node of Apache Kafka, run from the jars that mq-bench-kafka collects. */
record ApacheKafka(Process process, String address) implements AutoCloseable {

    private static final Path LIBRARIES =
            Path.of("../mq-bench-kafka/target/lib/*").toAbsolutePath();

    static ApacheKafka start(Path directory) throws IOException {
        String address = "127.0.0.1:" + Ports.free();
        Files.writeString(directory.resolve("server.properties"), """
                process.roles=broker,controller
                node.id=1
                listeners=PLAINTEXT://%s,CONTROLLER://127.0.0.1:%d
                controller.listener.names=CONTROLLER
                controller.quorum.voters=1@127.0.0.1:%<d
                log.dirs=data
                offsets.topic.replication.factor=1
                offsets.topic.num.partitions=1
                log.cleaner.dedupe.buffer.size=2000000
                """.formatted(address, Ports.free()));
        Process format =
                launch(directory, "kafka.tools.StorageTool format -c server.properties -t bXEtZGlmZmVyZW50aWFsMQ");
        if (format.onExit().join().exitValue() != 0) {
            throw new IOException("cannot format Kafka's storage: " + Files.readString(directory.resolve("kafka.out")));
        }
        return new ApacheKafka(launch(directory, "kafka.Kafka server.properties"), address);
    }

    private static Process launch(Path directory, String mainClassAndArguments) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ServerOptions.QUICK_START);
        command.addAll(List.of("-Xmx512m", "-XX:+UseSerialGC", "-cp", LIBRARIES.toString()));
        command.addAll(List.of(mainClassAndArguments.split(" ")));
        return new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("kafka.out").toFile())
                .start();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
