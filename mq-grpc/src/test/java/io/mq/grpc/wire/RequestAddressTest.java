package io.mq.grpc.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.cluster.Operation;
import io.mq.proto.ReceiveRequest;
import org.junit.jupiter.api.Test;

class RequestAddressTest {
    @Test
    void receiveIsRoutedByItsGroup() {
        byte[] request =
                ReceiveRequest.newBuilder().setConsumerGroup("g").build().toByteArray();

        assertThat(RequestAddress.of("mq.MessageQueueService/Receive", request).operation())
                .isEqualTo(new Operation.Receive("g"));
    }
}
