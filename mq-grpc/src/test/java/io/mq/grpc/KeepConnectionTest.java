package io.mq.grpc;

import static io.mq.grpc.FailedCallAssert.assertThatEnd;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.error.Reason;
import io.mq.proto.KeepConnectionRequest;
import io.mq.proto.KeepConnectionResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class KeepConnectionTest {
    @RegisterExtension
    final ServerFixture server = ServerFixture.with();

    private BidiStreamClient<KeepConnectionRequest, KeepConnectionResponse> sendAndHalfClose(boolean isResume) {
        var client = new BidiStreamClient<KeepConnectionRequest, KeepConnectionResponse>(true) {};
        var _ = server.calls().keepConnection(client);
        client.send(KeepConnectionRequest.newBuilder()
                .setConnectionId(1)
                .setResume(isResume)
                .build());
        client.complete();
        return client;
    }

    @Test
    void requestBeforeAHalfCloseIsAnswered() throws Exception {
        assertThatEnd(sendAndHalfClose(true).awaitFailure()).hasReason(Reason.CONNECTION_LOST);

        var opening = sendAndHalfClose(false);
        opening.awaitEnd();
        assertThat(opening.pending()).hasSize(1);
    }
}
