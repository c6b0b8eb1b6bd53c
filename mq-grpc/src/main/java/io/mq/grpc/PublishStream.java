package io.mq.grpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.mq.core.broker.BatchPublisher.Start;
import io.mq.core.broker.Published;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.session.Session;
import io.mq.grpc.PublishMarshallers.Frame;
import io.mq.grpc.PublishMarshallers.Init;
import io.mq.grpc.PublishMarshallers.StreamRequest;
import io.mq.proto.FrameResult;
import io.mq.proto.PublishStreamInit;
import io.mq.proto.PublishStreamResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * An open PublishStream call. Everything happens on the thread that serves its socket: frames come in, are submitted,
 * and are answered when the journal is through with them, all of one round together.
 *
 * <p>Reads no further while its own window is full, while half of the journal's memory share is in use, or while its client does not read results.
 */
final class PublishStream implements StreamObserver<StreamRequest>, OpenStreams.Stream {

    /** What one stream may have on its way: enough for a disk that takes 10 ms at a time, at 800 MB/s. */
    static final int WINDOW_BYTES = 8 << 20;

    /**
     * While less than this waits for the client to read it, its next frame is read: some hundred results, as many as a
     * stream has frames on their way. Each costs far more memory than its bytes until it is sent, and all that of a
     * client that reads none is in the way of the others' messages.
     */
    static final int READY_BYTES = 4 << 10;

    private static final int SMALL_FRAME_BYTES = 4 << 10;

    private final Session session;
    private final ServerCallStreamObserver<PublishStreamResponse> call;
    private final Executor loop;
    private final ScheduledExecutorService timer;
    private final MemoryAccount journalMemory;
    private final Runnable resume;
    private final FrameShares shares;
    private final Runnable onEnded;
    private final Inbox<Outcome> outcomes;

    /** Null until the stream has been opened. */
    private String topic;

    private boolean isInitialised;
    private boolean hasProducer;

    /** Whether the client takes several results in one response. */
    private boolean isGathering;

    private int framesInFlight;
    private long bytesInFlight;
    private boolean isLastFrameSmall = true;

    /** Whether the next request has been asked for and is not here yet. */
    private boolean isReading;

    /** Whether the client sends no more. */
    private boolean isHalfClosed;

    /** Why the stream is to end once all that was read is answered; null while it goes on. */
    private BrokerException endReason;

    private boolean hasEnded;

    /** Whether nothing is read for the sake of a quota. */
    private boolean isPausing;

    /** What has become of a frame: it is published, or there is a failure. */
    private record Outcome(ReceivedFrame frame, int bytes, Published published, Throwable failure) {

        FrameResult result() {
            return PublishStreamMessages.result(frame, published, failure);
        }
    }

    /** @param loop runs things on the thread that serves the call's socket, where this is created */
    PublishStream(
            Session session,
            ServerCallStreamObserver<PublishStreamResponse> call,
            Executor loop,
            ScheduledExecutorService timer,
            MemoryAccount journalMemory,
            FrameShares shares,
            Runnable onEnded) {
        this.session = session.lasting(this::endLater);
        this.call = call;
        this.loop = loop;
        this.timer = timer;
        this.journalMemory = journalMemory;
        this.resume = () -> loop.execute(this::readOn);
        this.shares = shares;
        this.onEnded = onEnded;
        this.outcomes = new Inbox<>(loop, this::answer);
    }

    @Override
    public void begin() {
        call.disableAutoRequest();
        call.setOnReadyThreshold(READY_BYTES);
        call.setOnReadyHandler(this::readOn);
        call.setOnCancelHandler(this::ended);
        isReading = true;
        call.request(1);
    }

    /** Once it has answered what it has read. */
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
            if (request instanceof Init init) {
                open(init.init());
            } else if (request instanceof Frame frame) {
                requireOpen();
                publish(frame.frame());
            }
        } catch (BrokerException e) {
            fail(e);
        }
    }

    private void open(PublishStreamInit init) {
        if (isInitialised) {
            throw invalid("init came twice; open another stream for another topic");
        }
        isInitialised = true;
        hasProducer = init.getProducerId() != 0;
        isGathering = init.getGatherResults();
        var whenStarted = session.startProducer(PublishStreamMessages.opening(init))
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
        call.onNext(PublishStreamMessages.ready(start, session.batchBytesMax()));
        readOn();
    }

    private void requireOpen() {
        if (topic == null) {
            throw invalid("the first request of a stream must be init, and its answer awaited");
        }
    }

    private static BrokerException invalid(String text) {
        return BrokerException.of(Reason.INVALID_FIELD, text, Map.of("field", "init"));
    }

    private void publish(ReceivedFrame frame) {
        int bytes = frame.batch() == null ? 0 : frame.batch().sizeInBytes();
        if (framesInFlight++ == 0) {
            shares.began();
        }
        bytesInFlight += bytes;
        isLastFrameSmall = bytes <= SMALL_FRAME_BYTES;
        outcomes.addWhenDone(submit(frame), (published, failure) -> new Outcome(frame, bytes, published, failure));
        readOn();
    }

    private CompletableFuture<Published> submit(ReceivedFrame frame) {
        try {
            return session.publishBatch(
                    topic,
                    frame.partition(),
                    PublishStreamMessages.batch(frame, hasProducer),
                    RecordMessages.durability(frame.durability()));
        } catch (BrokerException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void answer(List<Outcome> answered) {
        for (Outcome outcome : answered) {
            bytesInFlight -= outcome.bytes;
        }
        framesInFlight -= answered.size();
        if (framesInFlight == 0) {
            shares.ended();
        }
        if (hasEnded) {
            return;
        }
        send(answered.stream().map(Outcome::result).toList());
        endIfDue();
        readOn();
    }

    private void send(List<FrameResult> results) {
        if (isGathering && results.size() > 1) {
            call.onNext(PublishStreamMessages.response(results));
        } else {
            results.forEach(result -> call.onNext(PublishStreamMessages.response(result)));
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

    /** Asks for another request, if there is none asked for and the windows allow it. */
    private void readOn() {
        if (isReading || hasEnded || isHalfClosed || endReason != null || topic == null) {
            return;
        }
        if (hasWindow() && call.isReady() && !isPausing() && hasMemory()) {
            isReading = true;
            call.request(1);
        }
    }

    /** While its user has sent more than their quota, the client's next frames wait with the client. */
    private boolean isPausing() {
        if (!isPausing) {
            long pause = session.publishPauseNanos();
            isPausing = pause > 0;
            if (isPausing) {
                var whenOver = timer.schedule(() -> loop.execute(this::goOn), pause, TimeUnit.NANOSECONDS);
            }
        }
        return isPausing;
    }

    private void goOn() {
        isPausing = false;
        readOn();
    }

    /** A producer of a few small messages does not wait for those who fill the journal's share. */
    private boolean hasMemory() {
        return (framesInFlight == 0 && isLastFrameSmall) || journalMemory.mayRead(resume);
    }

    private boolean hasWindow() {
        return bytesInFlight < WINDOW_BYTES && framesInFlight < shares.each();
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
            session.close();
            onEnded.run();
        }
    }
}
