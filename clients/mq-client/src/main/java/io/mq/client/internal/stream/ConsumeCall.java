package io.mq.client.internal.stream;

import io.mq.client.MqException;
import io.mq.client.TopicPartition;
import io.mq.client.internal.connection.ClientLoop;
import io.mq.client.internal.connection.Connection;
import io.mq.client.internal.stream.ConsumeMethod.Event;
import io.mq.client.internal.support.Errors;
import io.mq.proto.ConsumeCommit;
import io.mq.proto.ConsumeInit;
import io.mq.proto.ConsumeRequest;
import io.mq.proto.Credit;
import io.mq.proto.Detach;
import io.mq.proto.Drain;
import io.mq.proto.Position;
import io.mq.proto.Release;
import io.mq.proto.Settlements;
import io.mq.shaded.io.grpc.ClientCall;
import io.mq.shaded.io.grpc.Metadata;
import io.mq.shaded.io.grpc.MethodDescriptor;
import io.mq.shaded.io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A single {@code Consume} or {@code Join} gRPC call. Confined to the event loop. */
public final class ConsumeCall extends ClientCall.Listener<Event> implements ReconnectingStream.Call {

    /**
     * The number of responses requested from gRPC. It is unlimited, because the consumer's credit provides flow
     * control.
     */
    private static final int EVENTS_MAX = Integer.MAX_VALUE;

    /** Short, because the server also notices a member that leaves without waiting for its response. */
    public static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(1);

    /** Receives the call's events on the event loop. */
    public interface Owner {

        void received(ConsumeCall call, Event event);

        /** Called when the call has ended. No further events follow. */
        void ended(ConsumeCall call, MqException why);
    }

    private final ClientCall<ConsumeRequest, Event> call;
    private final Owner owner;
    private final CompletableFuture<Void> end = new CompletableFuture<>();
    private boolean isCancelled;

    private ConsumeCall(ClientCall<ConsumeRequest, Event> call, Owner owner) {
        this.call = call;
        this.owner = owner;
    }

    /** Creates a call without starting it. */
    public static ConsumeCall create(
            Connection connection, MethodDescriptor<ConsumeRequest, Event> method, Owner owner) {
        return new ConsumeCall(connection.channel().newCall(method, connection.streamOptions()), owner);
    }

    /**
     * Starts the call. If there is no connection, {@link Owner#ended} runs before this method returns. The owner must
     * therefore store its reference to the call first.
     */
    public void start(ConsumeInit init) {
        call.start(this, new Metadata());
        call.request(EVENTS_MAX);
        call.sendMessage(ConsumeRequest.newBuilder().setInit(init).build());
    }

    public void send(Credit credit) {
        call.sendMessage(ConsumeRequest.newBuilder().setCredit(credit).build());
    }

    public void send(ConsumeCommit commit) {
        call.sendMessage(ConsumeRequest.newBuilder().setCommit(commit).build());
    }

    public void send(Settlements settlements) {
        call.sendMessage(ConsumeRequest.newBuilder().setSettle(settlements).build());
    }

    public void drain() {
        call.sendMessage(
                ConsumeRequest.newBuilder().setDrain(Drain.getDefaultInstance()).build());
    }

    /** Does nothing if the call has been cancelled. */
    public void detach() {
        if (!isCancelled) {
            call.sendMessage(ConsumeRequest.newBuilder()
                    .setDetach(Detach.getDefaultInstance())
                    .build());
        }
    }

    public void release(TopicPartition partition, long generation) {
        call.sendMessage(ConsumeRequest.newBuilder()
                .setRelease(Release.newBuilder()
                        .setTopic(partition.topic())
                        .setPartition(partition.partition())
                        .setGeneration(generation))
                .build());
    }

    public void read(Position from) {
        call.sendMessage(ConsumeRequest.newBuilder().setRead(from).build());
    }

    public void sendProgress(Position progress) {
        call.sendMessage(ConsumeRequest.newBuilder().setProgress(progress).build());
    }

    @Override
    public void halfClose() {
        call.halfClose();
    }

    @Override
    public void cancel(String why) {
        isCancelled = true;
        call.cancel(why, null);
    }

    @Override
    public void onMessage(Event event) {
        owner.received(this, event);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        end.complete(null);
        owner.ended(this, Errors.of(status, trailers));
    }

    /**
     * Returns a future that completes when the server has ended a stream that is about to be closed. The member has then
     * left its group, so the application can delete the group right away.
     */
    public static CompletableFuture<Void> departure(
            ReconnectingStream<ConsumeCall> stream, ClientLoop loop, Duration timeout) {
        if (!stream.isOpen()) {
            return CompletableFuture.completedFuture(null);
        }
        ConsumeCall last = stream.currentCall();
        return last.end.thenRun(loop.after(timeout, () -> last.cancel("the server is not responding"))::cancel);
    }
}
