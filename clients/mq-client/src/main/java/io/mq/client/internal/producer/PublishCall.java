package io.mq.client.internal.producer;

import io.mq.client.MqException;
import io.mq.client.internal.connection.Connection;
import io.mq.client.internal.stream.ReconnectingStream;
import io.mq.client.internal.support.Errors;
import io.mq.proto.FrameResult;
import io.mq.proto.PublishStreamInit;
import io.mq.proto.PublishStreamReady;
import io.mq.proto.PublishStreamRequest;
import io.mq.proto.PublishStreamResponse;
import io.mq.shaded.io.grpc.ClientCall;
import io.mq.shaded.io.grpc.Metadata;
import io.mq.shaded.io.grpc.Status;

/** A single {@code PublishStream} gRPC call. Confined to the event loop. */
final class PublishCall extends ClientCall.Listener<PublishStreamResponse> implements ReconnectingStream.Call {

    /**
     * The number of bytes that gRPC may queue for sending. This is about two batches, so one is sent while the next is
     * built.
     */
    private static final int QUEUED_BYTES_MAX = 1 << 20;

    /**
     * The number of responses requested from gRPC. It is unlimited, because results are small and there is only one for
     * each frame in flight.
     */
    private static final int RESPONSES_MAX = Integer.MAX_VALUE;

    /** Receives the call's events on the event loop. */
    interface Owner {

        void opened(PublishCall call, PublishStreamReady ready);

        void result(PublishCall call, FrameResult result);

        /** Called when the call can accept more frames. */
        void ready(PublishCall call);

        /** Called when the call has ended. No further events follow. */
        void ended(PublishCall call, MqException why);
    }

    private final ClientCall<PublishFrame, PublishStreamResponse> call;
    private final Owner owner;

    private PublishCall(ClientCall<PublishFrame, PublishStreamResponse> call, Owner owner) {
        this.call = call;
        this.owner = owner;
    }

    /** Creates a call without starting it. */
    static PublishCall create(Connection connection, Owner owner) {
        return new PublishCall(
                connection
                        .channel()
                        .newCall(
                                PublishMethod.DESCRIPTOR,
                                connection.streamOptions().withOnReadyThreshold(QUEUED_BYTES_MAX)),
                owner);
    }

    /**
     * Starts the call. If there is no connection, {@link Owner#ended} runs before this method returns. The owner must
     * therefore store its reference to the call first.
     */
    void start(PublishStreamInit init) {
        call.start(this, new Metadata());
        call.request(RESPONSES_MAX);
        call.sendMessage(PublishFrame.init(
                PublishStreamRequest.newBuilder().setInit(init).build()));
    }

    boolean isReady() {
        return call.isReady();
    }

    void send(PublishFrame frame) {
        call.sendMessage(frame);
    }

    @Override
    public void halfClose() {
        call.halfClose();
    }

    @Override
    public void cancel(String why) {
        call.cancel(why, null);
    }

    @Override
    public void onMessage(PublishStreamResponse response) {
        switch (response.getResponseCase()) {
            case READY -> owner.opened(this, response.getReady());
            case RESULT -> owner.result(this, response.getResult());
            case RESULTS -> response.getResults().getResultsList().forEach(result -> owner.result(this, result));
            case RESPONSE_NOT_SET -> cancel("the server sent a response type that this client does not support");
        }
    }

    @Override
    public void onReady() {
        owner.ready(this);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        owner.ended(this, Errors.of(status, trailers));
    }
}
