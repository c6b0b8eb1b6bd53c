package com.example.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.mq.embedded.EmbeddedBroker;
import io.netty.util.Version;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** Runs an embedded broker beside a Spring Boot application that has older versions of the broker's libraries. */
@Timeout(170)
class IsolationTest {
    private static final Duration WAIT = Duration.ofMinutes(1);

    @SpringBootApplication(proxyBeanMethods = false)
    static class Application {
        @Value("${kafka}")
        private String kafka;

        @Bean(destroyMethod = "shutdownNow")
        ManagedChannel channel(@Value("${grpc}") String address) {
            return NettyChannelBuilder.forTarget(address).usePlaintext().build();
        }

        /** Both sides then load Snappy's native library. */
        void sendAndReceive() throws InterruptedException, ExecutionException {
            Map<String, Object> config = Map.of(
                    "bootstrap.servers",
                    kafka,
                    "compression.type",
                    "snappy",
                    "group.id",
                    "billing",
                    "auto.offset.reset",
                    "earliest");
            try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
                    var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
                producer.send(new ProducerRecord<>("orders", "tea")).get();
                consumer.subscribe(List.of("orders"));
                assertThat(consumer.poll(WAIT))
                        .extracting(ConsumerRecord::value)
                        .containsExactly("tea");
            }
        }
    }

    @Test
    void applicationKeepsItsOwnVersions() {
        assertThat(jarOf(KafkaProducer.class)).contains("kafka-clients-3.");
        assertThat(jarOf(Version.class)).contains("netty-common-4.1.");
        assertThat(jarOf(ManagedChannel.class)).contains("grpc-api-1.60.");
        assertThat(jarOf(Empty.class)).contains("protobuf-java-3.");
        assertThat(System.getProperty("java.class.path")).containsOnlyOnce("/io/mq/");
    }

    private static String jarOf(Class<?> type) {
        return type.getProtectionDomain().getCodeSource().getLocation().getPath();
    }

    @Test
    void brokerServesTheApplicationAndLeavesNoTrace(@TempDir Path directory) throws Exception {
        Path derbyLog = directory.resolve("derby.log");
        System.setProperty("derby.stream.error.file", derbyLog.toString());
        Set<Thread> threads = Thread.getAllStackTraces().keySet();
        Set<String> properties = new HashSet<>(System.getProperties().stringPropertyNames());
        // The JDK sets this when it first needs the time zone.
        properties.add("user.timezone");

        // With a given directory, the broker boots its Derby, and does so before the application does.
        EmbeddedBroker broker = EmbeddedBroker.builder()
                .dataDirectory(directory.resolve("broker"))
                .start();
        assertThat(System.getProperties().stringPropertyNames()).isSubsetOf(properties);
        try (Connection database = DriverManager.getConnection("jdbc:derby:memory:shop;create=true")) {
            try (broker;
                    var application = SpringApplication.run(
                            Application.class,
                            "--kafka=" + broker.kafkaAddress(),
                            "--grpc=" + broker.grpcAddress(),
                            "--logging.level.root=warn")) {
                application.getBean(Application.class).sendAndReceive();
                assertServing(application.getBean(ManagedChannel.class));
            }

            assertThat(Thread.getAllStackTraces().keySet())
                    .filteredOn(thread -> !threads.contains(thread))
                    .allSatisfy(thread -> assertThat(thread.getName() + " " + thread.getContextClassLoader())
                            .doesNotContain("mq"));
            assertThat(database.isValid(0)).isTrue();
            assertThat(database.getMetaData().getDatabaseProductVersion()).startsWith("10.14.");
        }
        assertThat(DriverManager.getDriver("jdbc:derby:memory:shop").getMinorVersion())
                .isEqualTo(14);
        assertThat(derbyLog)
                .content()
                .contains("shop")
                .doesNotContain(directory.resolve("broker").toString());
        assertThat(ManagementFactory.getPlatformMBeanServer().getDomains())
                .noneMatch(domain -> domain.matches(".*(kafka|mq).*"));
        assertThat(Path.of(System.getProperty("java.io.tmpdir")).toFile().list())
                .filteredOn(name -> name.matches("(mq-|lib|snappy).*"))
                .as("only the application's copy of Snappy")
                .hasSize(1);
    }

    private static void assertServing(ManagedChannel channel) {
        var marshaller = ProtoUtils.marshaller(Empty.getDefaultInstance());
        MethodDescriptor<Empty, Empty> check = MethodDescriptor.newBuilder(marshaller, marshaller)
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName("grpc.health.v1.Health/Check")
                .build();

        Empty response = ClientCalls.blockingUnaryCall(channel, check, CallOptions.DEFAULT, Empty.getDefaultInstance());

        assertThat(response.getUnknownFields().getField(1).getVarintList())
                .as("status: SERVING")
                .containsExactly(1L);
    }
}
