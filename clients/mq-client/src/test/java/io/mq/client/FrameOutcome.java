package io.mq.client;

import io.mq.client.internal.support.Times;
import io.mq.proto.Failed;
import java.time.Duration;

/** How a fake broker handles an incoming frame. */
sealed interface FrameOutcome {

    /** Stores and acknowledges the frame, as a real broker does. */
    record Store() implements FrameOutcome {}

    /** Stores the frame, and breaks the stream instead of responding. */
    record StoreAndBreak() implements FrameOutcome {}

    /** Breaks the stream without storing the frame. */
    record Break() implements FrameOutcome {}

    /** Stores the frame and never responds. */
    record StoreAndKeepSilent() implements FrameOutcome {}

    /** Neither stores the frame nor responds. */
    record KeepSilent() implements FrameOutcome {}

    /** Responds with a failure. */
    record Fail(int code, String reason, boolean retryable, Duration retryAfter) implements FrameOutcome {

        Failed toProto() {
            return Failed.newBuilder()
                    .setCode(code)
                    .setReason(reason)
                    .setMessage("as the test wants it")
                    .setRetryable(retryable)
                    .setRetryAfter(Times.toProto(retryAfter))
                    .build();
        }
    }

    /** Reports an unknown outcome, as a leader does when it loses leadership during the write. */
    record Doubt(boolean isStored) implements FrameOutcome {}

    FrameOutcome STORE = new Store();

    FrameOutcome BUSY = new Fail(8, "BROKER_BUSY", true, Duration.ofMillis(1));

    FrameOutcome REFUSE = new Fail(3, "INVALID_BATCH", false, Duration.ZERO);
}
