package io.mq.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.access.AccessRule;
import io.mq.core.access.Permission;
import io.mq.core.access.Subject;
import io.mq.core.broker.Router;
import io.mq.core.broker.shard.BrokerPlatform;
import io.mq.core.cluster.KnownLeadership;
import io.mq.kafka.record.DataRequests;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a node that believes that it leads but cannot pass a barrier, as after a long pause. */
class DeposedLeaderTest {

    private final KnownLeadership leadership = new KnownLeadership();

    @RegisterExtension
    final TestKafka kafka = TestCertificates.securedNode()
            .on(real -> new BrokerPlatform(
                    real.disk(),
                    real.clock(),
                    real.nanoClock(),
                    real.random(),
                    real.newNodeId(),
                    real.listener(),
                    leadership));

    @Test
    void disconnectsInsteadOfRefusingCredentialsOrAccess() {
        leadership.update(true, Optional.empty());
        assertThat(signIn()).isEqualTo(Errors.SASL_AUTHENTICATION_FAILED);
        assertThat(describeTopic()).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);

        kafka.broker().refusals().deferUntil(CompletableFuture.failedFuture(Router.noLeader()));
        assertThatThrownBy(this::signIn).matches(RawClient.DISCONNECTED);
        assertThatThrownBy(this::describeTopic).matches(RawClient.DISCONNECTED);
    }

    /** After a disconnect, the producer would send the stored batch again. */
    @Test
    void deniedBatchDoesNotHideThatAnotherWasStored() {
        leadership.update(true, Optional.empty());
        String allowed = DataRequests.topic(kafka);
        Permission permission = Permission.parse("publish topic:" + allowed);
        TestUsers.put(kafka, new AccessRule(true, Subject.user("stranger"), permission).toEntry());
        assertThat(produce(allowed, "denied")).containsExactly(Errors.NONE, Errors.TOPIC_AUTHORIZATION_FAILED);

        kafka.broker().refusals().deferUntil(CompletableFuture.failedFuture(Router.noLeader()));
        assertThat(produce(allowed, "denied")).containsExactly(Errors.NONE, Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void nodeWithoutALeaderDoesNotDescribeTheCluster() {
        leadership.update(false, Optional.empty());
        RawClient client = kafka.connect(TestCertificates.sockets("stranger"));

        assertThatThrownBy(() -> client.call(new DescribeClusterRequestData(), 1))
                .matches(RawClient.DISCONNECTED);
    }

    private List<Errors> produce(String... topics) {
        ProduceRequestData request = new ProduceRequestData().setAcks((short) -1);
        for (String topic : topics) {
            PartitionProduceData partition = new PartitionProduceData().setRecords(DataRequests.batch("m"));
            request.topicData().add(new TopicProduceData().setName(topic).setPartitionData(List.of(partition)));
        }
        ProduceResponseData response =
                kafka.connect(TestCertificates.sockets("stranger")).call(request, DataRequests.PRODUCE);
        return response.responses().stream()
                .map(topic -> Errors.forCode(topic.partitionResponses().get(0).errorCode()))
                .toList();
    }

    private Errors signIn() {
        return Errors.forCode(TestUsers.bearer(kafka.connect(TestCertificates.sockets("")), "mq_new")
                .errorCode());
    }

    private Errors describeTopic() {
        MetadataResponseData response = kafka.connect(TestCertificates.sockets("stranger"))
                .call(new MetadataRequestData().setTopics(List.of(new MetadataRequestTopic().setName("t"))), 12);
        return Errors.forCode(response.topics().find("t").errorCode());
    }
}
