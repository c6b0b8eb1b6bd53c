package io.mq.client;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.mq.proto.FrameResult;
import io.mq.proto.PublishStreamInit;
import io.mq.proto.PublishStreamReady;
import io.mq.proto.PublishStreamRequest;
import io.mq.proto.PublishStreamResponse;

/** One open PublishStream. Confined to the loop. */
final class PublishCall extends ClientCall.Listener<PublishStreamResponse> implements LastingStream.Call {

    /** About two batches: the connection sends one while the next is made. */
    private static final int QUEUED_BYTES_MAX = 1 << 20;

    /** No limit of its own: there are as many answers as frames in flight, and they are small. */
    private static final int ANSWERS_MAX = Integer.MAX_VALUE;

    /** The session that the call belongs to; called on the loop. */
    interface Owner {

        void opened(PublishCall call, PublishStreamReady ready);

        void result(PublishCall call, FrameResult result);

        /** The call takes more. */
        void ready(PublishCall call);

        /** The call has ended; nothing else is told of it. */
        void ended(PublishCall call, MqException why);
    }

    private final ClientCall<PublishFrame, PublishStreamResponse> call;
    private final Owner owner;

    private PublishCall(ClientCall<PublishFrame, PublishStreamResponse> call, Owner owner) {
        this.call = call;
        this.owner = owner;
    }

    /** Makes a call without starting it. */
    static PublishCall create(Connection connection, Owner owner) {
        return new PublishCall(
                connection
                        .channel()
                        .newCall(
                                PublishMethod.DESCRIPTOR,
                                connection.streamOptions().withOnReadyThreshold(QUEUED_BYTES_MAX)),
                owner);
    }

    /** Starts the call, which the owner must know by then: without a connection it ends before this returns. */
    void start(PublishStreamInit init) {
        call.start(this, new Metadata());
        call.request(ANSWERS_MAX);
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
            case RESPONSE_NOT_SET -> cancel("the server sent something that this client does not know");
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
