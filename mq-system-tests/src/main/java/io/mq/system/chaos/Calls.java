package io.mq.system.chaos;

import com.google.protobuf.Duration;
import io.grpc.StatusRuntimeException;
import java.util.Iterator;

/** Helps with calls of the generated stubs. */
public final class Calls {

    private Calls() {}

    public static Duration millis(long millis) {
        return Duration.newBuilder()
                .setSeconds(millis / 1000)
                .setNanos((int) (millis % 1000) * 1_000_000)
                .build();
    }

    /** Reads the messages that a call has left when it ended: only reading them frees their buffers. */
    static void drain(Iterator<?> messages) {
        try {
            while (messages.hasNext()) {
                var unused = messages.next();
            }
        } catch (StatusRuntimeException end) {
            // The status with which the call ended.
        }
    }
}
