package io.mq.system.chaos.heavy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.mq.proto.AdminServiceGrpc;
import io.mq.proto.AdminServiceGrpc.AdminServiceBlockingStub;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.MessageQueueServiceGrpc.MessageQueueServiceBlockingStub;
import io.mq.testkit.cluster.Node;
import io.mq.testkit.process.Login;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodySubscribers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** A gRPC and REST client for one node, with its own gRPC connection. Thread-safe. */
final class Api implements Closeable {

    /**
     * The deadline of a call. It matters only between the rounds of a chaos run, because a round ends sooner than this
     * and cancels its remaining calls.
     */
    private static final Duration DEADLINE = Duration.ofMinutes(2);

    private static final Gson JSON = new Gson();

    /** All instances share one HTTP client, which opens a connection for each concurrent request. */
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final ManagedChannel channel;
    private final String httpUrl;

    Api(Node node) {
        this(node.grpcAddress(), node.httpUrl());
    }

    Api(String grpcAddress, String httpUrl) {
        this.httpUrl = httpUrl;
        channel = Login.NONE
                .channel(grpcAddress)
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
    }

    /** Runs the calls, and converts a gRPC error to a {@link FailedCall}, which REST calls already throw. */
    static <T> T attempt(Supplier<T> calls) {
        try {
            return calls.get();
        } catch (StatusRuntimeException e) {
            throw FailedCall.of(e);
        }
    }

    MessageQueueServiceBlockingStub grpc() {
        return MessageQueueServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(DEADLINE.toSeconds(), TimeUnit.SECONDS);
    }

    AdminServiceBlockingStub admin() {
        return AdminServiceGrpc.newBlockingStub(channel).withDeadlineAfter(DEADLINE.toSeconds(), TimeUnit.SECONDS);
    }

    /**
     * Opens a stream, sends the requests and reads responses. Cancels the stream when {@code wantsMore} returns false
     * or {@code time} has passed.
     *
     * @param wantsMore receives each response, on one thread at a time
     */
    <Q, A> void stream(MethodDescriptor<Q, A> method, List<Q> requests, Duration time, Predicate<A> wantsMore) {
        CompletableFuture<Runnable> outcome = new CompletableFuture<>();
        ClientCall<Q, A> call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(A response) {
                        if (!outcome.isDone() && wantsMore.test(response)) {
                            call.request(1);
                        } else {
                            outcome.complete(() -> {});
                        }
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        outcome.complete(() -> {
                            if (!status.isOk()) {
                                throw status.asRuntimeException(trailers);
                            }
                        });
                    }
                },
                new Metadata());
        requests.forEach(call::sendMessage);
        if (method.getType().clientSendsOneMessage()) {
            call.halfClose();
        }
        call.request(1);
        try {
            // The wait must be interruptible, because gRPC may never call onClose once the channel is shut down.
            outcome.completeOnTimeout(() -> {}, time.toMillis(), TimeUnit.MILLISECONDS)
                    .get()
                    .run();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw FailedCall.of(method.getFullMethodName(), new InterruptedIOException());
        } finally {
            call.cancel("the client has finished reading", null);
        }
    }

    /** Sends a request to a path below {@code /api/v1/}. */
    JsonObject rest(String method, String path, Map<String, ?> body) {
        return JSON.fromJson(send(json(method, path, body), true), JsonObject.class);
    }

    /**
     * Like {@link #rest}, but discards the response while reading it. Many large responses would not fit in this
     * process's heap.
     */
    void restAndDiscard(String method, String path, Map<String, ?> body) {
        send(json(method, path, body), false);
    }

    void get(String path) {
        restAndDiscard("GET", path, Map.of());
    }

    JsonObject postBytes(String path, byte[] body) {
        HttpRequest.Builder request = request("/api/v1/" + path)
                .header("Content-Type", "application/octet-stream")
                .POST(BodyPublishers.ofByteArray(body));
        return JSON.fromJson(send(request, true), JsonObject.class);
    }

    String metrics() {
        return send(request("/metrics"), true);
    }

    private HttpRequest.Builder json(String method, String path, Map<String, ?> body) {
        HttpRequest.Builder request = request("/api/v1/" + path);
        return body.isEmpty()
                ? request.method(method, BodyPublishers.noBody())
                : request.header("Content-Type", "application/json")
                        .method(method, BodyPublishers.ofString(JSON.toJson(body)));
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(httpUrl + path)).timeout(DEADLINE);
    }

    private static String send(HttpRequest.Builder builder, boolean keepsBody) {
        HttpRequest request = builder.build();
        String name = request.method() + " " + request.uri().getPath();
        BodyHandler<String> body = response -> keepsBody || response.statusCode() >= 300
                ? BodySubscribers.ofString(UTF_8)
                : BodySubscribers.replacing("");
        try {
            HttpResponse<String> response = HTTP.send(request, body);
            if (response.statusCode() >= 300) {
                throw FailedCall.of(name, response.statusCode(), response.body());
            }
            return response.body();
        } catch (IOException e) {
            throw FailedCall.of(name, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw FailedCall.of(name, new InterruptedIOException());
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
