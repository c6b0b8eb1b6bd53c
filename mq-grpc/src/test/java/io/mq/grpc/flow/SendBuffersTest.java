package io.mq.grpc.flow;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import io.mq.proto.ConsumeRequest;
import io.mq.proto.ConsumeResponse;
import io.mq.proto.MessageQueueServiceGrpc;
import org.junit.jupiter.api.Test;

class SendBuffersTest {

    private static final int WANTED_BYTES = 256 << 10;

    private static final class Stream extends ServerCall<ConsumeRequest, ConsumeResponse> {

        private boolean isReady;
        private int threshold;

        @Override
        public boolean isReady() {
            return isReady;
        }

        @Override
        public void setOnReadyThreshold(int bytes) {
            threshold = bytes;
        }

        @Override
        public MethodDescriptor<ConsumeRequest, ConsumeResponse> getMethodDescriptor() {
            return MessageQueueServiceGrpc.getConsumeMethod();
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(ConsumeResponse message) {}

        @Override
        public void close(Status status, Metadata trailers) {}
    }

    /** gRPC does not call onReady for a call that becomes ready because its threshold rises. */
    @Test
    void thresholdIsRaisedOnlyWhileTheCallIsReady() {
        MemoryAccount memory = new MemoryAccount(Share.GRPC_BUFFERS, 4 * WANTED_BYTES);
        SendBuffers buffers = new SendBuffers(memory);
        LargeSendBudget budget = new LargeSendBudget(new MemoryAccount(Share.GRPC_RESPONSES, 1), () -> 0);
        Stream stream = new Stream();
        var call = buffers.charge(stream, new OutboundFlow(budget.connection(), buffers, stream, () -> {}), () -> 0);
        call.setOnReadyThreshold(WANTED_BYTES);
        memory.charge(memory.limit() / 2);
        call.sendMessage(ConsumeResponse.getDefaultInstance());
        memory.release(memory.limit() / 2);

        call.sendMessage(ConsumeResponse.getDefaultInstance());
        assertThat(stream.threshold).isEqualTo(SendBuffers.LOW_MEMORY_READY_BYTES);

        stream.isReady = true;
        call.sendMessage(ConsumeResponse.getDefaultInstance());
        assertThat(stream.threshold).isEqualTo(WANTED_BYTES);
    }
}
