package io.mq.bench.echo;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.mq.bench.compare.Comparison;
import io.mq.bench.compare.Comparison.Side;
import io.mq.bench.compare.Medians;
import io.mq.bench.option.OutputMixin;
import io.mq.bench.option.WholeNumber;
import io.mq.bench.server.ServerMixin;
import io.mq.bench.server.ServerMixin.Target;
import io.mq.proto.CreateTopicRequest;
import io.mq.proto.MessageQueueServiceGrpc;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Base class of the benchmarks that compare publishing with a gRPC echo. Subclasses supply the calls. */
abstract class EchoCommand implements Callable<Integer> {

    @Mixin
    private ServerMixin server;

    @Option(
            names = "--bytes",
            converter = WholeNumber.FromOne.class,
            defaultValue = "100",
            description = "Payload size in bytes. Default: 100.")
    private int bytes;

    @Option(
            names = "--in-flight",
            converter = WholeNumber.FromOne.class,
            defaultValue = "1024",
            description = "Number of messages in flight. Default: 1024.")
    private int inFlight;

    @Option(
            names = "--seconds",
            converter = WholeNumber.FromOne.class,
            defaultValue = "5",
            description = "Duration of each measurement in seconds. Default: 5.")
    private int seconds;

    @Option(
            names = "--rounds",
            converter = WholeNumber.FromOne.class,
            defaultValue = "5",
            description = "Number of rounds after one warm-up round. Default: 5.")
    private int rounds;

    @Mixin
    private OutputMixin output;

    private final String name;

    /** @param name the workload name in the results */
    EchoCommand(String name) {
        this.name = name;
    }

    /** Creates a loop that publishes the payload. */
    abstract ClosedLoop publish(Channel channel, String topic, ByteString payload, int messagesInFlight);

    /** Creates a loop that sends the payload to the echo RPC. */
    abstract ClosedLoop echo(Channel channel, ByteString payload, int messagesInFlight);

    @Override
    public final Integer call() throws Exception {
        try (Target target = server.open()) {
            ManagedChannel channel = target.endpoint().connect();
            try {
                report(compare(channel), target.memoryStatistics());
            } finally {
                channel.shutdownNow();
            }
        }
        return 0;
    }

    private Medians compare(Channel channel) throws IOException, InterruptedException {
        String topic = "bench-" + name;
        MessageQueueServiceGrpc.newBlockingStub(channel)
                .createTopic(CreateTopicRequest.newBuilder().setName(topic).build());
        ByteString payload = ByteString.copyFrom(new byte[bytes]);
        Duration duration = Duration.ofSeconds(seconds);
        return new Comparison(
                        new Side(
                                "publish",
                                () -> publish(channel, topic, payload, inFlight).run(duration)),
                        new Side("echo", () -> echo(channel, payload, inFlight).run(duration)),
                        output.progress(System.out))
                .run(rounds);
    }

    private void report(Medians medians, Map<String, Object> memory) {
        Map<String, Object> results = new LinkedHashMap<>();
        // Add the medians only to JSON and CSV output. Human-readable output already shows them in its progress lines.
        if (!output.isHumanReadable()) {
            results.put("workload", name);
            results.put("bytes", (long) bytes);
            results.put("in_flight", (long) inFlight);
            results.put("publish_per_s", medians.measured());
            results.put("echo_per_s", medians.reference());
            results.put("ratio", medians.ratio());
        }
        results.putAll(memory);
        output.print(results, System.out);
    }
}
