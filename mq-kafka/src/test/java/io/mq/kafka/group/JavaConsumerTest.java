package io.mq.kafka.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mq.core.message.topic.TopicConfig;
import io.mq.kafka.TestKafka;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.GroupSubscribedToTopicException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Groups as Kafka's Java consumer and admin client use them. */
class JavaConsumerTest {

    @RegisterExtension
    static final TestKafka KAFKA = TestKafka.with();

    private static void create(String topic, int partitions) {
        KAFKA.broker().topics().create(topic, partitions, TopicConfig.DEFAULTS).join();
    }

    private static KafkaConsumer<byte[], byte[]> consumer(String group, String protocol) {
        String heartbeat = protocol.equals("classic") ? "heartbeat.interval.ms=100" : "client.id=c";
        return KAFKA.consumer(
                "group.id=" + group,
                "group.protocol=" + protocol,
                "enable.auto.commit=false",
                "fetch.max.wait.ms=50",
                heartbeat);
    }

    private static void pollUntil(List<KafkaConsumer<byte[], byte[]>> consumers, BooleanSupplier isDone) {
        await().pollInSameThread().until(() -> {
            consumers.forEach(consumer -> consumer.poll(Duration.ofMillis(10)));
            return isDone.getAsBoolean();
        });
    }

    private static ConsumerGroupDescription describe(Admin admin, String group) throws Exception {
        return admin.describeConsumerGroups(List.of(group)).all().get().get(group);
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void membersSharePartitionsAndMqShowsThem(String protocol) throws Exception {
        String name = "share-" + protocol;
        create(name, 4);
        var first = consumer(name, protocol);
        var second = consumer(name, protocol);
        first.subscribe(List.of(name));
        second.subscribe(List.of(name));
        pollUntil(
                List.of(first, second),
                () -> first.assignment().size() == 2 && second.assignment().size() == 2);
        TopicPartition owned = first.assignment().iterator().next();
        first.commitSync(Map.of(owned, new OffsetAndMetadata(0, "note")));

        assertThat(second.committed(Set.of(owned))).containsEntry(owned, new OffsetAndMetadata(0, "note"));
        assertThat(KAFKA.broker().groups().describe(name).partitions())
                .filteredOn(partition -> partition
                        .owner()
                        .equals(Optional.of(first.groupMetadata().memberId())))
                .hasSize(2);
        Admin admin = KAFKA.admin();
        assertThat(describe(admin, name).members()).hasSize(2);
        assertThatThrownBy(admin.deleteConsumerGroups(List.of(name)).all()::get)
                .hasCauseInstanceOf(GroupNotEmptyException.class);
        assertThatThrownBy(admin.deleteConsumerGroupOffsets(name, Set.of(owned)).all()::get)
                .hasCauseInstanceOf(GroupSubscribedToTopicException.class);

        first.close();
        pollUntil(List.of(second), () -> second.assignment().size() == 4);
        second.close();
        assertThat(KAFKA.broker().groups().describe(name).members()).isEmpty();
        admin.deleteConsumerGroups(List.of(name)).all().get();
        assertThat(KAFKA.broker().groups().names()).doesNotContain(name);
        assertThatThrownBy(() -> describe(admin, name)).hasCauseInstanceOf(GroupIdNotFoundException.class);
    }

    @Test
    void consumerProtocolFollowsChangesOfTopics() {
        create("grow-1", 1);
        var consumer = consumer("grow", "consumer");
        consumer.subscribe(new SubscriptionPattern("grow-.*"));
        pollUntil(List.of(consumer), () -> consumer.assignment().size() == 1);

        KAFKA.broker().topics().alter("grow-1", 3, TopicConfig.DEFAULTS).join();
        pollUntil(List.of(consumer), () -> consumer.assignment().size() == 3);
        KAFKA.broker().topics().delete("grow-1").join();
        pollUntil(List.of(consumer), () -> consumer.assignment().isEmpty());
    }

    @Test
    void adminClientManagesTheOffsetsOfMqsOwnLogGroups() throws Exception {
        create("own", 2);
        KAFKA.broker().groups().commit("own", "own", 0, 0, "").join();
        KAFKA.broker().groups().configurer().requireQueue("queue").join();
        Admin admin = KAFKA.admin();
        TopicPartition zero = new TopicPartition("own", 0);
        TopicPartition one = new TopicPartition("own", 1);

        assertThat(admin.listGroups().all().get())
                .extracting(GroupListing::groupId)
                .contains("own")
                .doesNotContain("queue");
        assertThat(describe(admin, "own").groupState()).isEqualTo(GroupState.EMPTY);
        admin.deleteConsumerGroupOffsets("own", Set.of(zero)).all().get();
        admin.alterConsumerGroupOffsets("own", Map.of(one, new OffsetAndMetadata(5)))
                .all()
                .get();
        assertThat(admin.listConsumerGroupOffsets("own")
                        .partitionsToOffsetAndMetadata()
                        .get())
                .isEqualTo(Map.of(one, new OffsetAndMetadata(5)));
    }
}
