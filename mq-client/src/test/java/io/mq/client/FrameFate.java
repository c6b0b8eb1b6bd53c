package io.mq.client;

import io.mq.proto.Failed;
import java.time.Duration;

/** How a fake broker handles an incoming frame. */
sealed interface FrameFate {

    /** Stores and acknowledges the frame, as a real broker does. */
    record Store() implements FrameFate {}

    /** Stores the frame, and breaks the stream instead of responding. */
    record StoreAndBreak() implements FrameFate {}

    /** Breaks the stream without storing the frame. */
    record Break() implements FrameFate {}

    /** Stores the frame and never responds. */
    record StoreAndKeepSilent() implements FrameFate {}

    /** Neither stores the frame nor responds. */
    record KeepSilent() implements FrameFate {}

    /** Responds with a failure. */
    record Fail(int code, String reason, boolean retryable, Duration retryAfter) implements FrameFate {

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
    record Doubt(boolean isStored) implements FrameFate {}

    FrameFate STORE = new Store();

    FrameFate BUSY = new Fail(8, "BROKER_BUSY", true, Duration.ofMillis(1));

    FrameFate REFUSE = new Fail(3, "INVALID_BATCH", false, Duration.ZERO);
}
