package io.mq.kafka;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Kafka's Java client must fail with an error that names the missing feature, rather than retry until its timeout. */
class LeftOutFeaturesTest {

    @RegisterExtension
    static final TestKafka kafka = TestKafka.with();

    @BeforeAll
    static void createTopic() {
        RequestSamples.createTopic(kafka);
    }

    @Test
    void transactionalProducerFails() {
        assertThatThrownBy(kafka.producer("transactional.id=orders")::initTransactions)
                .isNotInstanceOf(TimeoutException.class)
                .hasMessageContaining("remove transactional.id");
    }

    @Test
    void shareConsumerFails() {
        var consumer = new KafkaShareConsumer<>(
                kafka.clientConfig("group.id=workers"), new ByteArrayDeserializer(), new ByteArrayDeserializer());
        try {
            consumer.subscribe(List.of(RequestSamples.TOPIC));

            assertThatThrownBy(() -> consumer.poll(TestKafka.TIMEOUT))
                    .hasStackTraceContaining("does not support")
                    .hasStackTraceContaining("SHARE_GROUP_HEARTBEAT");
        } finally {
            consumer.close(Duration.ZERO);
        }
    }

    @Test
    void administrationOfAclsAndStreamsGroupsFails() {
        var admin = kafka.admin();
        AclBinding acl = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, RequestSamples.TOPIC, PatternType.LITERAL),
                new AccessControlEntry("User:a", "*", AclOperation.READ, AclPermissionType.ALLOW));

        assertThatThrownBy(admin.createAcls(List.of(acl)).all()::get)
                .hasCauseInstanceOf(UnsupportedVersionException.class)
                .hasMessageContaining("CREATE_ACLS");
        assertThatThrownBy(admin.describeStreamsGroups(List.of("app")).all()::get)
                .hasCauseInstanceOf(UnsupportedVersionException.class)
                .hasMessageContaining("STREAMS_GROUP_DESCRIBE");
    }
}
