package io.mq.bench.state;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.mq.bench.option.WholeNumber;
import io.mq.bench.peers.broker.Acknowledgements;
import io.mq.bench.peers.broker.Window;
import io.mq.bench.peers.mq.WindowReleasingObserver;
import io.mq.bench.server.Endpoint;
import io.mq.bench.wire.SingleMessage;
import io.mq.client.Admin;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.PublishBatchRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures the heap use and restart time of a node with many scheduled messages that are not due yet. */
@Command(
        name = "delayed",
        description = {
            "Measure the cost of 100-byte messages scheduled across the next day.",
            "Reports heap use, the time to count the messages, and the restart time after kill -9."
        },
        sortOptions = false)
public final class DelayedCommand extends StateCommand {

    private static final Duration SPREAD = Duration.ofDays(1);

    /** A fixed seed, so that due times are random but in the same order in every run. */
    private static final long SEED = 1;

    /** The number of concurrent publish calls. It is high enough that several calls share each fsync. */
    private static final int IN_FLIGHT = 32;

    @Option(
            names = "--batch",
            paramLabel = "N",
            converter = WholeNumber.FromOne.class,
            description = "Number of messages per call, which share a due time. Default: 100.")
    private int batch = 100;

    public DelayedCommand() {
        super(5_000_000);
    }

    @Override
    void fill(Endpoint server, int count) throws IOException, InterruptedException {
        ManagedChannel channel = server.connect();
        try {
            var stub = MessageQueueServiceGrpc.newStub(channel)
                    .withDeadlineAfter(FILL_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            Acknowledgements stored = new Acknowledgements();
            Window window = new Window(IN_FLIGHT, stored);
            Random random = new Random(SEED);
            long calls = 0;
            for (int left = count; left > 0; left -= batch) {
                window.enter();
                stored.check();
                stub.publishBatch(request(Math.min(left, batch), random), new WindowReleasingObserver<>(window));
                calls++;
            }
            stored.await(calls, FILL_TIMEOUT);
        } finally {
            channel.shutdownNow();
        }
    }

    private static PublishBatchRequest request(int messages, Random random) {
        long seconds = DELAY.toSeconds() + random.nextLong(SPREAD.toSeconds());
        return PublishBatchRequest.newBuilder()
                .setTopic(TOPIC)
                .setBatch(SingleMessage.repeated(ByteString.copyFrom(new byte[BYTES]), messages))
                .setDelay(com.google.protobuf.Duration.newBuilder().setSeconds(seconds))
                .build();
    }

    @Override
    Map<String, Object> count(Admin admin, int count) throws IOException {
        long scheduled = admin.describeTopic(TOPIC).join().scheduled();
        if (scheduled != count) {
            throw new IOException("%,d messages were scheduled, but the server counts %,d".formatted(count, scheduled));
        }
        return Map.of("scheduled", scheduled);
    }
}
