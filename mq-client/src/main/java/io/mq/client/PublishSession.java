package io.mq.client;

import io.mq.proto.FrameResult;
import io.mq.proto.PublishStreamInit;
import io.mq.proto.PublishStreamReady;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A producer's side of the conversation with the server, over one stream after the other.
 *
 * <p>Confined to the loop.
 */
final class PublishSession implements PublishCall.Owner, LastingStream.Owner<PublishCall> {

    /** The pipeline that the session belongs to; called on the loop. */
    interface Owner {

        /** A stream is open. The server stores nothing more that came on earlier ones. */
        void opened(PublishStreamReady ready);

        void result(FrameResult result);

        /** The stream takes more. */
        void ready();

        /** The stream was lost with the answers that were still to come. Another one follows. */
        void interrupted();

        /** The stream has ended for good: another one would end for the same reason. */
        void ended(MqException why);
    }

    private final PublishStreamInit init;
    private final ProducerLives lives;
    private final Connection connection;
    private final Owner owner;
    private final LastingStream<PublishCall> stream;

    /** @param lives of that producer id; unused for 0, which stands for no id */
    PublishSession(String topic, long producerId, ProducerLives lives, int shard, Connection connection, Owner owner) {
        this.init = PublishStreamInit.newBuilder()
                .setTopic(topic)
                .setProducerId(producerId)
                .setShard(shard)
                .build();
        this.lives = lives;
        this.connection = connection;
        this.owner = owner;
        this.stream = new LastingStream<>(connection, this);
    }

    /** Completes when the first stream is open, or fails. Safe for use by any thread. */
    CompletableFuture<Void> firstOutcome() {
        return stream.firstOutcome();
    }

    void start() {
        stream.start();
    }

    // ---- streams

    @Override
    public PublishCall create() {
        return PublishCall.create(connection, this);
    }

    @Override
    public void start(PublishCall call) {
        PublishStreamInit.Builder opening = init.toBuilder().setGatherResults(true);
        if (init.getProducerId() != 0) {
            lives.follow(opening);
        }
        call.start(opening.build());
    }

    @Override
    public void interrupted() {
        owner.interrupted();
    }

    @Override
    public void opened(PublishCall from, PublishStreamReady ready) {
        if (from == stream.present()) {
            lives.begun(ready.getProducerEpoch());
            stream.opened(() -> owner.opened(ready));
        }
    }

    @Override
    public void result(PublishCall from, FrameResult result) {
        if (from == stream.present()) {
            owner.result(result);
        }
    }

    @Override
    public void ready(PublishCall from) {
        if (from == stream.present()) {
            owner.ready();
        }
    }

    @Override
    public void ended(PublishCall from, MqException why) {
        if (from != stream.present()) {
            return;
        }
        if (Errors.isRetryable(why.code()) || lives.isOvertaken(why) || stream.isSignInOver(why)) {
            stream.lost(why);
        } else {
            owner.ended(why);
        }
    }

    /** Opens another stream. Its start ends whatever is in flight, and tells what the server has stored. */
    void restart(String why) {
        stream.restart(why);
    }

    boolean isStreaming() {
        return stream.isOpen();
    }

    boolean isReady() {
        return stream.isOpen() && stream.present().isReady();
    }

    void send(PublishFrame frame) {
        stream.present().send(frame);
    }

    /** Runs the task after this time, unless the present stream has ended by then. */
    void whileStreaming(Duration delay, Runnable task) {
        PublishCall present = stream.present();
        ClientLoop.Timer unused = connection.loop().after(delay, () -> {
            if (present == stream.present()) {
                task.run();
            }
        });
    }

    /**
     * Opens no more streams and ends the present one.
     *
     * @param inOrder whether no frame waits for its answer
     */
    void close(MqException why, boolean inOrder) {
        stream.close(why, inOrder);
    }
}
