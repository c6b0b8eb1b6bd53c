package io.mq.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status.Code;
import io.mq.proto.AckMode;
import io.mq.proto.ConsumeInit;
import io.mq.proto.ConsumeRequest;
import io.mq.proto.ConsumeResponse;
import io.mq.proto.Settlement;
import io.mq.proto.Settlement.Action;
import io.mq.proto.Settlements;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A worker cannot learn the result of an ack by repeating it, so a leader change must not lose the response. */
@Tag("slow")
class WorkerHandoverTest {

    private final SwitchedLeadership atLeader = new SwitchedLeadership();
    private final SwitchedLeadership atFollower = new SwitchedLeadership();

    @RegisterExtension
    final ServerFixture leader = ServerFixture.with().ledBy(atLeader);

    @RegisterExtension
    final ServerFixture follower = ServerFixture.with().ledBy(atFollower);

    private int attempts;

    /** Both nodes wait only briefly for the ack, so a busy machine may need several attempts. */
    @Test
    void runningAckIsAnsweredBeforeTheStreamEnds() {
        await().atMost(Duration.ofMinutes(1)).pollInSameThread().untilAsserted(this::ackDuringLeaderChange);
    }

    private void ackDuringLeaderChange() throws Exception {
        String name = "jobs" + attempts++;
        atLeader.thisNodeLeads();
        atFollower.leads("n1", leader.address());
        leader.createTopic(name, 1);
        leader.publish(name, "job");
        BidiStreamClient<ConsumeRequest, ConsumeResponse> work = new BidiStreamClient<>(true) {};
        follower.calls().consume(work);
        work.send(ConsumeRequest.newBuilder()
                .setInit(ConsumeInit.newBuilder()
                        .addTopics(name)
                        .setConsumerGroup(name)
                        .setAckMode(AckMode.QUEUE)
                        .setPrefetch(1))
                .build());
        ConsumeResponse leased = await().until(work::next, ConsumeResponse::hasLeased);
        Settlement.Builder ack = Settlement.newBuilder()
                .setToken(leased.getLeased().getMessages(0).getToken())
                .setAction(Action.ACK);
        leader.disk().holdFsyncs();
        work.send(ConsumeRequest.newBuilder()
                .setSettle(Settlements.newBuilder().addSettlements(ack))
                .build());
        await().until(leader.disk()::isHanging);

        atLeader.nobodyLeads();
        await().until(() -> leader.broker().groups().describe(name).members().isEmpty());
        atFollower.nobodyLeads();
        leader.disk().releaseFsyncs();

        assertThat(work.awaitFailure().getStatus().getCode()).isEqualTo(Code.UNAVAILABLE);
        assertThat(work.pending())
                .anyMatch(response -> response.hasSettled()
                        && !response.getSettled().getResults(0).hasFailed());
    }
}
