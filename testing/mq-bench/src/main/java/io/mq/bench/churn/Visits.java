package io.mq.bench.churn;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.mq.bench.churn.Relay.Ending;
import io.mq.bench.server.Endpoint;
import io.mq.proto.CommitOffsetRequest;
import io.mq.proto.Message;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.PublishRequest;
import io.mq.proto.SubscribeRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The short life of one client of each API: it connects, publishes, consumes, and leaves while it waits for more. */
final class Visits {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String PAYLOAD = "x".repeat(100);
    private static final Pattern TOKEN = Pattern.compile("\"token\":\"[^\"]+\"");

    private Visits() {}

    static void createTopics(Relay rest) throws IOException {
        for (String topic : List.of("grpc", "kafka", "rest", "empty")) {
            post(rest, "", "{\"name\":\"%s\",\"partitions\":1,\"config\":{\"retention\":\"5m\"}}".formatted(topic));
        }
    }

    static void grpc(Relay relay, int group, Ending ending) throws IOException {
        ManagedChannel channel = Endpoint.open(relay.address()).connect();
        try {
            var stub = MessageQueueServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            long offset = stub.publish(PublishRequest.newBuilder()
                            .setTopic("grpc")
                            .setPayload(ByteString.copyFromUtf8(PAYLOAD))
                            .build())
                    .getOffset();
            var messages = stub.subscribe(SubscribeRequest.newBuilder()
                    .setTopic("grpc")
                    .setConsumerGroup("grpc-" + group)
                    .build());
            Message message = messages.next();
            while (message.getOffset() < offset) {
                message = messages.next();
            }
            stub.commitOffset(CommitOffsetRequest.newBuilder()
                    .setTopic("grpc")
                    .setConsumerGroup("grpc-" + group)
                    .setOffset(offset)
                    .build());
            relay.end(ending);
        } finally {
            channel.shutdownNow();
        }
    }

    static void kafka(Relay relay, int group, Ending ending)
            throws IOException, ExecutionException, InterruptedException {
        Map<String, Object> settings = Map.ofEntries(
                Map.entry("bootstrap.servers", relay.address()),
                Map.entry("metric.reporters", ""),
                Map.entry("group.id", "kafka-" + group),
                Map.entry("group.protocol", group % 2 == 0 ? "classic" : "consumer"),
                Map.entry("auto.offset.reset", "earliest"));
        var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("kafka", PAYLOAD)).get();
            consumer.subscribe(List.of("kafka"));
            if (consumer.poll(TIMEOUT).isEmpty()) {
                throw new IOException("a Kafka consumer received nothing within " + TIMEOUT);
            }
            consumer.commitSync();
            relay.end(ending);
        } finally {
            consumer.close(CloseOptions.timeout(ending == Ending.CLEAN ? TIMEOUT : Duration.ZERO));
        }
    }

    static void rest(Relay relay, int group, Ending ending) throws IOException {
        try (Socket waiting = connect(relay)) {
            if (ending != Ending.CLEAN) {
                send(waiting, "/empty/groups/rest-%d/receive".formatted(group), "{\"wait\":\"10s\"}");
            }
            post(relay, "/rest/messages", "{\"payload\":\"%s\"}".formatted(PAYLOAD));
            Matcher token = TOKEN.matcher(post(relay, "/rest/groups/rest/receive", "{\"wait\":\"30s\"}"));
            if (!token.find()) {
                throw new IOException("a REST consumer received nothing");
            }
            post(relay, "/rest/groups/rest/settle", "{\"results\":[{%s,\"action\":\"ack\"}]}".formatted(token.group()));
            relay.end(ending);
        }
    }

    private static String post(Relay relay, String path, String json) throws IOException {
        try (Socket socket = connect(relay)) {
            send(socket, path, json);
            String response = new String(socket.getInputStream().readAllBytes(), US_ASCII);
            if (!response.startsWith("HTTP/1.1 20")) {
                throw new IOException("POST topics%s failed: %s".formatted(path, response));
            }
            return response;
        }
    }

    private static Socket connect(Relay relay) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), relay.port());
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        return socket;
    }

    private static void send(Socket socket, String path, String json) throws IOException {
        String request = String.join(
                "\r\n",
                "POST /api/v1/topics" + path + " HTTP/1.1",
                "Host: localhost",
                "Connection: close",
                "Content-Type: application/json",
                "Content-Length: " + json.length(),
                "",
                json);
        socket.getOutputStream().write(request.getBytes(US_ASCII));
    }
}
