package io.mq.grpc;

import io.mq.core.broker.Router;
import io.mq.core.error.Reason;
import io.mq.proto.SubscribeRequest;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a node that believes that it leads but cannot pass a barrier, as after a long pause. */
class DeposedLeaderTest {

    private final SwitchedLeadership leadership = new SwitchedLeadership();

    @RegisterExtension
    final ServerFixture node = ServerFixture.with().ledBy(leadership);

    @Test
    void unknownTopicIsFinalOnlyAfterABarrier() {
        leadership.thisNodeLeads();
        assertCallsEndWith(Reason.TOPIC_NOT_FOUND);

        node.broker().refusals().deferUntil(CompletableFuture.failedFuture(Router.noLeader()));
        assertCallsEndWith(Reason.NOT_LEADER);
    }

    private void assertCallsEndWith(Reason reason) {
        SubscribeRequest request = SubscribeRequest.newBuilder().setTopic("t").build();
        FailedCallAssert.assertThatCall(() -> node.publish("t", "m")).hasReason(reason);
        FailedCallAssert.assertThatCall(() -> node.queue().subscribe(request).next())
                .hasReason(reason);
    }
}
