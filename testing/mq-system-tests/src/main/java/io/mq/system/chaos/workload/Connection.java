package io.mq.system.chaos.workload;

import io.grpc.ManagedChannel;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.MessageQueueServiceGrpc.MessageQueueServiceBlockingStub;
import io.mq.proto.MessageQueueServiceGrpc.MessageQueueServiceStub;
import io.mq.testkit.process.Login;
import java.io.Closeable;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** A client's gRPC connection to one server address. */
public final class Connection implements Closeable {

    private static final Duration DEADLINE = Duration.ofSeconds(20);
    private static final int MESSAGE_BYTES_MAX = 16 << 20;

    private final ManagedChannel channel;
    private final Duration deadline;

    public Connection(String address, Login login) {
        this(address, login, DEADLINE);
    }

    /** Creates a connection whose {@link #blocking()} calls have the given deadline. */
    Connection(String address, Login login, Duration deadline) {
        this.deadline = deadline;
        channel =
                login.channel(address).maxInboundMessageSize(MESSAGE_BYTES_MAX).build();
    }

    /** Returns a blocking stub with a deadline. */
    public MessageQueueServiceBlockingStub blocking() {
        return MessageQueueServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Returns a blocking stub without a deadline, for server streams. */
    public MessageQueueServiceBlockingStub streaming() {
        return MessageQueueServiceGrpc.newBlockingStub(channel);
    }

    public MessageQueueServiceStub async() {
        return MessageQueueServiceGrpc.newStub(channel);
    }

    public boolean isOpen() {
        return !channel.isShutdown();
    }

    @Override
    public void close() {
        channel.shutdownNow();
        pause(DEADLINE);
    }

    /** Waits for the given time, or until the connection is closed. */
    public void pause(Duration time) {
        try {
            channel.awaitTermination(time.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
