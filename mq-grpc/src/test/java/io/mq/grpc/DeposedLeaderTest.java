package io.mq.grpc;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.mq.core.broker.Router;
import io.mq.core.error.Reason;
import io.mq.grpc.auth.AuthInterceptor;
import io.mq.grpc.auth.ConnectionLoginThrottle;
import io.mq.proto.AdminServiceGrpc;
import io.mq.proto.DescribeTopicRequest;
import io.mq.proto.PingRequest;
import io.mq.proto.SubscribeRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a node that believes that it leads but cannot pass a barrier, as after a long pause. */
class DeposedLeaderTest {

    private final SwitchedLeadership leadership = new SwitchedLeadership();

    @RegisterExtension
    final ServerFixture node = ServerFixture.with("mq.access.sign-in=optional").ledBy(leadership);

    @Test
    void unknownTopicIsFinalOnlyAfterABarrier() {
        leadership.thisNodeLeads();
        assertCallsEndWith(Reason.TOPIC_NOT_FOUND);

        node.broker().refusals().deferUntil(CompletableFuture.failedFuture(Router.noLeader()));
        assertCallsEndWith(Reason.NOT_LEADER);
    }

    /** A second check would fail programs that describe a topic and then create it, if two of them start together. */
    @Test
    void readThatHasPassedItsOwnBarrierIsNotCheckedAgain() {
        leadership.thisNodeLeads();
        node.broker().refusals().deferUntil(CompletableFuture.failedFuture(Router.noLeader()));
        DescribeTopicRequest request =
                DescribeTopicRequest.newBuilder().setName("t").build();

        FailedCallAssert.assertThatCall(() -> node.queue().describeTopic(request))
                .hasReason(Reason.TOPIC_NOT_FOUND);
    }

    @Test
    @Tag("slow")
    void connectionThatGuessesCredentialsIsStillThrottled() {
        leadership.thisNodeLeads();
        node.broker().refusals().deferUntil(CompletableFuture.failedFuture(Router.noLeader()));
        for (int i = 0; i < ConnectionLoginThrottle.FAILED_LOGINS_MAX; i++) {
            String guess = "mq_" + i;
            FailedCallAssert.assertThatCall(() -> ping(guess, 60_000)).hasReason(Reason.NOT_LEADER);
        }

        assertThatThrownBy(() -> ping("mq_next", 1_000)).hasMessageContaining("DEADLINE_EXCEEDED");
    }

    private void ping(String token, long deadlineMillis) {
        Metadata headers = new Metadata();
        headers.put(AuthInterceptor.AUTHORIZATION, "Bearer " + token);
        AdminServiceGrpc.newBlockingStub(node.channel())
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .withDeadlineAfter(deadlineMillis, TimeUnit.MILLISECONDS)
                .ping(PingRequest.getDefaultInstance());
    }

    private void assertCallsEndWith(Reason reason) {
        SubscribeRequest request = SubscribeRequest.newBuilder().setTopic("t").build();
        FailedCallAssert.assertThatCall(() -> node.publish("t", "m")).hasReason(reason);
        FailedCallAssert.assertThatCall(() -> node.queue().subscribe(request).next())
                .hasReason(reason);
    }
}
