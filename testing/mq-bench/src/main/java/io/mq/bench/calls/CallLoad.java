package io.mq.bench.calls;

import com.google.protobuf.ByteString;
import io.mq.bench.process.CpuTime;
import io.mq.client.MqClient;
import io.mq.proto.AdminServiceGrpc;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.PingRequest;
import io.mq.proto.PublishRequest;
import io.mq.testkit.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Loads a server with h2load in steps, and counts the requests that really succeeded. */
final class CallLoad {

    private static final String TOPIC = "calls";
    private static final ByteString PAYLOAD = ByteString.copyFromUtf8("x".repeat(100));

    enum Api {
        GRPC,
        REST
    }

    record Step(int seconds, long successes, long failures, long cpuNanos) {
        /** @param confirmed an upper bound on the successes that does not rely on the HTTP status */
        static Step of(int seconds, H2load.Report report, long confirmed, long cpuNanos) throws IOException {
            long successes = Math.min(report.succeeded(), confirmed);
            if (successes == 0 && report.done() > 0) {
                throw new IOException("all %,d requests of a step failed".formatted(report.done()));
            }
            return new Step(seconds, successes, report.done() - successes, cpuNanos);
        }

        double perSecond() {
            return (double) successes / seconds;
        }

        double cpuSecondsPerMillion() {
            return cpuNanos / 1e3 / successes;
        }
    }

    private final ServerProcess server;
    private final MqClient client;
    private final Path directory;
    private final CpuTime cpu;

    private CallLoad(ServerProcess server, MqClient client, Path directory) {
        this.server = server;
        this.client = client;
        this.directory = directory;
        this.cpu = new CpuTime(List.of(server.pid()));
    }

    static CallLoad prepare(ServerProcess server, MqClient client, Path directory) {
        client.admin().createTopic(TOPIC, 1).join();
        return new CallLoad(server, client, directory);
    }

    /** Counts no more successes than the topic has new messages. */
    Step publish(Api api, int seconds) throws IOException, InterruptedException {
        H2load load = switch (api) {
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
        long offsetBefore = endOffset();
        long cpuBefore = cpu.nanos();
        H2load.Report report = load.run(seconds);
        long cpuNanos = cpu.nanos() - cpuBefore;
        return Step.of(seconds, report, endOffset() - offsetBefore, cpuNanos);
    }

    /** Counts no more successes than payloads fit into the responses. A failed call has no body. */
    Step ping(int seconds) throws IOException, InterruptedException {
        H2load load = H2load.grpc(
                server.grpcAddress(),
                AdminServiceGrpc.getPingMethod().getFullMethodName(),
                PingRequest.newBuilder().setPayload(PAYLOAD).build().toByteArray(),
                directory);
        long cpuBefore = cpu.nanos();
        H2load.Report report = load.run(seconds);
        return Step.of(seconds, report, report.bodyBytes() / PAYLOAD.size(), cpu.nanos() - cpuBefore);
    }

    private long endOffset() {
        return client.admin().describeTopic(TOPIC).join().partitions().get(0).endOffset();
    }
}
