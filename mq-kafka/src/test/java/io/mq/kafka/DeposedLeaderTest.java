package io.mq.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.broker.Router;
import io.mq.core.broker.shard.BrokerPlatform;
import io.mq.core.cluster.KnownLeadership;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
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
