package io.mq.grpc.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class AddressedCallTest {

    /** Counts the messages that are requested from the call. */
    private static final class AskedCall extends ServerCall<InputStream, InputStream> {

        private int asked;

        @Override
        public void request(int messages) {
            asked += messages;
        }

        @Override
        public void sendHeaders(Metadata headers) {
            throw new AssertionError("nothing is answered here");
        }

        @Override
        public void sendMessage(InputStream message) {
            throw new AssertionError("nothing is answered here");
        }

        @Override
        public void close(Status status, Metadata trailers) {
            throw new AssertionError("nothing ends here");
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<InputStream, InputStream> getMethodDescriptor() {
            throw new AssertionError("nothing is served here");
        }
    }

    /**
     * With asynchronous authentication, the call's listener is installed only after the call has started. A request
     * delivered before then would be lost, because gRPC frees each message right after delivery. The call would hang.
     */
    @Test
    void firstMessageIsRequestedOnlyAfterListenerIsInstalled() {
        Queue<Runnable> loop = new ArrayDeque<>();
        AskedCall caller = new AskedCall();
        new AddressedCall(null, caller, new Metadata(), null, null, loop::add).begin();
        assertThat(caller.asked).isZero();
        loop.remove().run();
        assertThat(caller.asked).isEqualTo(1);
    }
}
