package io.mq.bench.calls;

import com.google.protobuf.ByteString;
import io.mq.bench.process.CleanupStack;
import io.mq.bench.process.CpuTime;
import io.mq.bench.server.HeapAllocation;
import io.mq.client.MqClient;
import io.mq.proto.AdminServiceGrpc;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.PingRequest;
import io.mq.proto.PublishRequest;
import io.mq.testkit.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/** Loads a server with h2load in steps, and counts the requests that really succeeded. */
final class CallLoad {

    private static final String TOPIC = "calls";
    private static final ByteString PAYLOAD = ByteString.copyFromUtf8("x".repeat(100));

    enum Api {
        GRPC,
        REST
    }

    /** @param heapBytes what the server allocated, or 0 if that was not counted */
    record Step(int seconds, long successes, long failures, long cpuNanos, long heapBytes) {
        /** @param confirmed an upper bound on the successes that does not rely on the HTTP status */
        static Step of(int seconds, H2load.Report report, long confirmed, long cpuNanos, long heapBytes)
                throws IOException {
            long successes = Math.min(report.succeeded(), confirmed);
            if (successes == 0 && report.done() > 0) {
                throw new IOException("all %,d requests of a step failed".formatted(report.done()));
            }
            return new Step(seconds, successes, report.done() - successes, cpuNanos, heapBytes);
        }

        double perSecond() {
            return (double) successes / seconds;
        }

        double heapBytesPerCall() {
            return (double) heapBytes / successes;
        }

        double cpuSecondsPerMillion() {
            return cpuNanos / 1e3 / successes;
        }
    }

    private final ServerProcess server;
    private final MqClient client;
    private final Path directory;
    private final CpuTime cpu;
    private final Instant launched;
    private final Instant ready;
    private Optional<HeapAllocation> allocation = Optional.empty();

    private CallLoad(ServerProcess server, MqClient client, Path directory, Instant launched, Instant ready) {
        this.server = server;
        this.client = client;
        this.directory = directory;
        this.cpu = new CpuTime(List.of(server.pid()));
        this.launched = launched;
        this.ready = ready;
    }

    static CallLoad prepare(ServerProcess server, MqClient client, Path directory, Instant launched, Instant ready) {
        client.admin().createTopic(TOPIC, 1).join();
        return new CallLoad(server, client, directory, launched, ready);
    }

    /** Counts the server's allocation in the following steps, if this Java installation can. */
    void countAllocation(CleanupStack cleanup) throws IOException {
        allocation = HeapAllocation.attach(server.pid());
        if (allocation.isPresent()) {
            cleanup.register(allocation::get);
        }
    }

    /** Runs the first step of a new server, without any other call before it. */
    Step publishFirst(Api api, int seconds, Consumer<FirstSeconds> start) throws IOException, InterruptedException {
        Path log = directory.resolve("requests.log");
        Step step = run(publishing(api).loggingTo(log), seconds, report -> endOffset());
        start.accept(FirstSeconds.of(launched, ready, Files.readAllLines(log), step.failures()));
        return step;
    }

    /** Counts no more successes than the topic has new messages. */
    Step publish(Api api, int seconds) throws IOException, InterruptedException {
        long offsetBefore = endOffset();
        return run(publishing(api), seconds, report -> endOffset() - offsetBefore);
    }

    private H2load publishing(Api api) throws IOException {
        return switch (api) {
            case GRPC ->
                H2load.grpc(
                        server.grpcAddress(),
                        MessageQueueServiceGrpc.getPublishMethod().getFullMethodName(),
                        PublishRequest.newBuilder()
                                .setTopic(TOPIC)
                                .setPayload(PAYLOAD)
                                .build()
                                .toByteArray(),
                        directory);
            case REST ->
                H2load.rest(
                        server.httpUrl() + "/api/v1/topics/" + TOPIC + "/messages", PAYLOAD.toByteArray(), directory);
        };
    }

    /** Counts no more successes than payloads fit into the responses. A failed call has no body. */
    Step ping(int seconds) throws IOException, InterruptedException {
        H2load load = H2load.grpc(
                server.grpcAddress(),
                AdminServiceGrpc.getPingMethod().getFullMethodName(),
                PingRequest.newBuilder().setPayload(PAYLOAD).build().toByteArray(),
                directory);
        return run(load, seconds, report -> report.bodyBytes() / PAYLOAD.size());
    }

    private Step run(H2load load, int seconds, ToLongFunction<H2load.Report> confirmed)
            throws IOException, InterruptedException {
        long heapBefore = allocatedBytes();
        long cpuBefore = cpu.nanos();
        H2load.Report report = load.run(seconds);
        long cpuNanos = cpu.nanos() - cpuBefore;
        long heapBytes = allocatedBytes() - heapBefore;
        return Step.of(seconds, report, confirmed.applyAsLong(report), cpuNanos, heapBytes);
    }

    private long allocatedBytes() throws IOException {
        return allocation.isPresent() ? allocation.get().bytes() : 0;
    }

    private long endOffset() {
        return client.admin().describeTopic(TOPIC).join().partitions().get(0).endOffset();
    }
}
