package io.mq.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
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

            // The client's network thread gets the error at once, but does not wake a poll that waits for records.
            Throwable failure = await().pollInSameThread()
                    .until(() -> catchThrowable(() -> consumer.poll(Duration.ofMillis(50))), Objects::nonNull);

            assertThat(failure)
                    .isInstanceOf(UnsupportedVersionException.class)
                    .hasMessageContaining("does not support the share group protocol")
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
