package io.mq.bench.neighbours;

import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.mq.bench.server.Endpoint;
import io.mq.proto.PublishRequest;
import io.mq.testkit.process.Login;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/** Sends calls with a different wrong password each time. */
final class WrongPasswords extends PacedNeighbour {

    private static final String TOPIC = "bench-wrong-passwords";
    private static final int PER_SECOND = 100_000 / 60;

    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    /**
     * The maximum number of unfinished calls. The server allows far fewer concurrent calls per connection, so the
     * others queue up in this client. Without a limit, they would fill its heap.
     */
    private static final int OPEN_MAX = 5_000;

    private final Semaphore permits = new Semaphore(OPEN_MAX);
    private final AtomicLong loginAttempts = new AtomicLong();

    WrongPasswords(Endpoint server) {
        super(server, TOPIC, PER_SECOND, withoutCredentials(server));
    }

    private static Endpoint withoutCredentials(Endpoint server) {
        return new Endpoint(
                server.address(), new Login(server.login().authorities(), Optional.empty(), Optional.empty()));
    }

    @Override
    void act() {
        if (!permits.tryAcquire()) {
            return;
        }
        byte[] guess = ("admin:guess-" + loginAttempts.incrementAndGet()).getBytes(StandardCharsets.UTF_8);
        Metadata headers = new Metadata();
        headers.put(AUTHORIZATION, "Basic " + Base64.getEncoder().encodeToString(guess));
        calls().withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .publish(PublishRequest.newBuilder().setTopic(TOPIC).build(), new IgnoringObserver<>() {
                    @Override
                    public void onError(Throwable refusal) {
                        permits.release();
                    }
                });
    }

    /** Returns the number of login attempts made, which shows how much the server throttled this client. */
    @Override
    public long acts() {
        return loginAttempts.get();
    }
}
