package io.mq.grpc.publish;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.mq.core.broker.publish.BatchPublisher.Start;
import io.mq.core.broker.publish.Published;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.session.Session;
import io.mq.grpc.publish.PublishMarshallers.Frame;
import io.mq.grpc.publish.PublishMarshallers.Init;
import io.mq.grpc.publish.PublishMarshallers.StreamRequest;
import io.mq.grpc.transport.OpenStreams;
import io.mq.grpc.wire.RecordMessages;
import io.mq.grpc.wire.StatusMapping;
import io.mq.proto.FrameResult;
import io.mq.proto.PublishStreamInit;
import io.mq.proto.PublishStreamResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Handles a PublishStream call. The client sends frames, each with one batch. This class submits each frame to the
 * journal and sends its result when the write completes. The results of one group commit are sent together.
 *
 * <p>The stream stops reading while it has too many unacknowledged frames or bytes, while half of the journal's memory
 * budget is in use, or while the client is not reading results.
 *
 * <p>Confined to the call's event loop.
 */
public final class PublishStream implements StreamObserver<StreamRequest>, OpenStreams.Stream {

    /** The maximum unacknowledged bytes per stream. Allows 800 MB/s on a disk that takes 10 ms per group commit. */
    public static final int WINDOW_BYTES = 8 << 20;

    /**
     * The stream stops reading frames when this many bytes of results are unsent. This allows a few hundred results,
     * roughly one per frame in flight. The limit is low to bound the cost of a client that never reads, because a
     * buffered result takes far more memory than its encoded size.
     */
    public static final int READY_BYTES = 4 << 10;

    private static final int SMALL_FRAME_BYTES = 4 << 10;

    /** How often an idle stream checks for added partitions. Its client may be publishing with other calls. */
    private static final long PARTITIONS_CHECK_MILLIS = 1000;

    private final Session session;
    private final ServerCallStreamObserver<PublishStreamResponse> call;
    private final Executor loop;
    private final ScheduledExecutorService timer;
    private final MemoryAccount journalMemory;
    private final Runnable resume;
    private final InFlightFrameLimit frameLimit;
    private final Runnable onEnded;
    private final Inbox<Outcome> outcomes;

    /** The topic to publish to. Null until the {@code init} request has succeeded. */
    private String topic;

    /** The partition count that the client knows from {@code ready}. */
    private int partitions;

    /** Null until the {@code init} request has succeeded. */
    private Future<?> partitionsCheck;

    private boolean isInitialised;
    private boolean hasProducer;

    /** Whether the client accepts several results in one response. */
    private boolean isGathering;

    private int framesInFlight;
    private long bytesInFlight;
    private boolean isLastFrameSmall = true;

    /** Whether the next request has been asked for but has not arrived yet. */
    private boolean isReading;

    /** Whether the client has finished sending requests. */
    private boolean isHalfClosed;

    /** The error that ends the stream once all in-flight frames have their results. Null during normal operation. */
    private BrokerException endReason;

    private boolean hasEnded;

    /** Whether reading is paused to enforce a quota. */
    private boolean isPausing;

    /** The outcome of one frame. Either {@code published} or {@code failure} is set. */
    private record Outcome(ReceivedFrame frame, int bytes, Published published, Throwable failure) {

        FrameResult result() {
            return PublishStreamMessages.result(frame, published, failure);
        }
    }

    /** @param loop the call's event loop, on which this constructor must run */
    public PublishStream(
            Session session,
            ServerCallStreamObserver<PublishStreamResponse> call,
            Executor loop,
            ScheduledExecutorService timer,
            MemoryAccount journalMemory,
            InFlightFrameLimit frameLimit,
            Runnable onEnded) {
        this.session = session.longLived(this::endLater);
        this.call = call;
        this.loop = loop;
        this.timer = timer;
        this.journalMemory = journalMemory;
        this.resume = () -> loop.execute(this::requestNext);
        this.frameLimit = frameLimit;
        this.onEnded = onEnded;
        this.outcomes = new Inbox<>(loop, this::acknowledge);
    }

    @Override
    public void begin() {
        call.disableAutoRequest();
        call.setOnReadyThreshold(READY_BYTES);
        call.setOnReadyHandler(this::requestNext);
        call.setOnCancelHandler(this::ended);
        isReading = true;
        call.request(1);
    }

    /** Ends the stream after sending the results of all frames that it has read. */
    @Override
    public void endLater(BrokerException reason) {
        loop.execute(() -> {
            endReason = reason;
            endIfDue();
        });
    }

    @Override
    public void onNext(StreamRequest request) {
        isReading = false;
        if (hasEnded) {
            return;
        }
        try {
            switch (request) {
                case Init init -> open(init.init());
                case Frame frame -> {
                    requireOpen();
                    if (!endIfOutdated()) {
                        publish(frame.frame());
                    }
                }
            }
        } catch (BrokerException e) {
            fail(e);
        }
    }

    private void open(PublishStreamInit init) {
        if (isInitialised) {
            throw invalid("init was sent twice; open another stream for another topic");
        }
        isInitialised = true;
        hasProducer = init.getProducerId() != 0;
        isGathering = init.getGatherResults();
        var _ = session.publisher()
                .startProducer(PublishStreamMessages.opening(init))
                .whenCompleteAsync((start, failure) -> started(init.getTopic(), start, failure), loop);
    }

    private void started(String name, Start start, Throwable failure) {
        if (hasEnded) {
            return;
        }
        if (failure != null) {
            fail(failure);
            return;
        }
        topic = name;
        partitions = start.topic().partitions();
        partitionsCheck = timer.scheduleWithFixedDelay(
                () -> loop.execute(this::endIfOutdated),
                PARTITIONS_CHECK_MILLIS,
                PARTITIONS_CHECK_MILLIS,
                TimeUnit.MILLISECONDS);
        call.onNext(PublishStreamMessages.ready(start, session.publisher().batchBytesMax()));
        requestNext();
    }

    /** Makes the client reconnect if the topic has gained partitions, because its keys now belong to other ones. */
    private boolean endIfOutdated() {
        int current = session.publisher().partitionsOf(topic);
        if (current > partitions && endReason == null) {
            endReason = BrokerException.of(
                    Reason.NOT_LEADER,
                    "topic '%s' now has %d partitions; open a new stream, and send the frames without a result again"
                            .formatted(topic, current));
            endIfDue();
        }
        return current > partitions;
    }

    private void requireOpen() {
        if (topic == null) {
            throw invalid("the first request of a stream must be init; wait for its response before sending frames");
        }
    }

    private static BrokerException invalid(String text) {
        return BrokerException.of(Reason.INVALID_FIELD, text, Map.of("field", "init"));
    }

    private void publish(ReceivedFrame frame) {
        int bytes = frame.batch() == null ? 0 : frame.batch().sizeInBytes();
        if (framesInFlight++ == 0) {
            frameLimit.began();
        }
        bytesInFlight += bytes;
        isLastFrameSmall = bytes <= SMALL_FRAME_BYTES;
        outcomes.addWhenDone(submit(frame), (published, failure) -> new Outcome(frame, bytes, published, failure));
        requestNext();
    }

    private CompletableFuture<Published> submit(ReceivedFrame frame) {
        try {
            return session.publisher()
                    .publishBatch(
                            topic,
                            frame.partition(),
                            PublishStreamMessages.batch(frame, hasProducer),
                            RecordMessages.durability(frame.durability()));
        } catch (BrokerException e) {
            return session.refusals().fail(e);
        }
    }

    private void acknowledge(List<Outcome> completed) {
        for (Outcome outcome : completed) {
            bytesInFlight -= outcome.bytes;
        }
        framesInFlight -= completed.size();
        if (framesInFlight == 0) {
            frameLimit.ended();
        }
        if (hasEnded) {
            return;
        }
        send(completed);
        endIfDue();
        requestNext();
    }

    private void send(List<Outcome> completed) {
        if (isGathering && completed.size() > 1) {
            call.onNext(PublishStreamMessages.response(
                    completed.stream().map(Outcome::result).toList()));
        } else {
            completed.forEach(outcome -> call.onNext(PublishStreamMessages.response(outcome.result())));
        }
    }

    private void endIfDue() {
        if (hasEnded || framesInFlight > 0) {
            return;
        }
        if (endReason != null) {
            fail(endReason);
        } else if (isHalfClosed) {
            ended();
            call.onCompleted();
        }
    }

    /** Requests the next frame, unless one is already requested or flow control forbids it. */
    private void requestNext() {
        if (isReading || hasEnded || isHalfClosed || endReason != null || topic == null) {
            return;
        }
        if (hasWindow() && call.isReady() && !isPausing() && hasMemory()) {
            isReading = true;
            call.request(1);
        }
    }

    /**
     * Returns whether reading must pause because the user is over the publish quota. Schedules the end of the pause.
     */
    private boolean isPausing() {
        if (!isPausing) {
            long pause = session.publishPauseNanos();
            isPausing = pause > 0;
            if (isPausing) {
                var _ = timer.schedule(() -> loop.execute(this::endPause), pause, TimeUnit.NANOSECONDS);
            }
        }
        return isPausing;
    }

    private void endPause() {
        isPausing = false;
        requestNext();
    }

    /**
     * Returns whether the journal has memory for another frame. Always true if this stream has no frame in flight and
     * its last frame was small, so that heavy producers cannot block light ones.
     */
    private boolean hasMemory() {
        return (framesInFlight == 0 && isLastFrameSmall) || journalMemory.mayRead(resume);
    }

    private boolean hasWindow() {
        return bytesInFlight < WINDOW_BYTES && framesInFlight < frameLimit.perStream();
    }

    @Override
    public void onError(Throwable failure) {
        ended();
    }

    @Override
    public void onCompleted() {
        isHalfClosed = true;
        endIfDue();
    }

    private void fail(Throwable failure) {
        if (!hasEnded) {
            ended();
            call.onError(StatusMapping.toException(failure));
        }
    }

    private void ended() {
        if (!hasEnded) {
            hasEnded = true;
            if (partitionsCheck != null) {
                partitionsCheck.cancel(false);
            }
            session.close();
            onEnded.run();
        }
    }
}
