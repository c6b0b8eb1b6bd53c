package io.mq.kafka.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.mq.batch.Record;
import io.mq.core.access.Permission;
import io.mq.core.access.Subject;
import io.mq.core.broker.publish.PublishRequest;
import io.mq.core.message.topic.CleanupPolicy;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import io.mq.kafka.TestKafka;
import io.mq.kafka.metadata.TopicIds;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.CreatePartitionsOptions;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ReplicaInfo;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicAdministrationTest {

    @RegisterExtension
    static final TestKafka kafka = TestKafka.with(
            "mq.topic.retention=3d",
            "mq.kafka.default-partitions=2",
            "mq.limits.topic-partitions-max=10",
            "mq.access.sign-in=optional");

    private final Admin admin = kafka.admin();

    private static NewTopic named(String name) {
        return new NewTopic(name, Optional.empty(), Optional.empty());
    }

    private static ConfigResource resource(String topic) {
        return new ConfigResource(ConfigResource.Type.TOPIC, topic);
    }

    private static Optional<Topic> stored(String name) {
        return kafka.broker().topics().find(name);
    }

    private static TopicConfig settings(String name) {
        return stored(name).orElseThrow().config();
    }

    private static Errors outcome(KafkaFuture<?> result) {
        Throwable failure = catchThrowable(result::get);
        return failure == null ? Errors.NONE : Errors.forException(failure);
    }

    private Errors create(NewTopic topic) {
        return outcome(admin.createTopics(List.of(topic)).all());
    }

    private Errors alter(String topic, OpType type, String name, String value) {
        return outcome(admin.incrementalAlterConfigs(
                        Map.of(resource(topic), List.of(new AlterConfigOp(new ConfigEntry(name, value), type))))
                .all());
    }

    private Config describe(ConfigResource resource) throws Exception {
        return admin.describeConfigs(List.of(resource), new DescribeConfigsOptions().includeSynonyms(true))
                .all()
                .get()
                .get(resource);
    }

    @Test
    void createdTopicHasItsSettingsInBothVocabularies() throws Exception {
        Map<String, String> configs = Map.of(
                "cleanup.policy", "compact,delete",
                "retention.ms", "-1",
                "retention.bytes", "5000",
                "max.message.bytes", "1000",
                "delete.retention.ms", "7",
                "min.compaction.lag.ms", "8",
                "max.compaction.lag.ms", "9",
                "compression.type", "lz4",
                "segment.bytes", "52428800");

        CreateTopicsResult result = admin.createTopics(List.of(new NewTopic("all", 4, (short) 3).configs(configs)));

        assertThat(result.topicId("all").get())
                .isEqualTo(TopicIds.of(stored("all").orElseThrow()));
        assertThat(result.numPartitions("all").get()).isEqualTo(4);
        for (Config described : List.of(result.config("all").get(), describe(resource("all")))) {
            assertThat(described.entries())
                    .filteredOn(entry -> entry.source() == ConfigSource.DYNAMIC_TOPIC_CONFIG)
                    .map(entry -> Map.entry(entry.name(), entry.value()))
                    .containsExactlyInAnyOrderElementsOf(configs.entrySet());
        }
        assertThat(settings("all").only(setting -> setting != TopicSetting.KAFKA_CONFIG))
                .isEqualTo(TopicConfig.DEFAULTS
                        .with(TopicSetting.CLEANUP_POLICY, CleanupPolicy.COMPACT_DELETE)
                        .with(TopicSetting.RETENTION, TopicConfig.FOREVER)
                        .with(TopicSetting.RETENTION_BYTES, 5000L)
                        .with(TopicSetting.MESSAGE_BYTES_MAX, 1000)
                        .with(TopicSetting.TOMBSTONE_RETENTION, Duration.ofMillis(7))
                        .with(TopicSetting.COMPACTION_LAG_MIN, Duration.ofMillis(8))
                        .with(TopicSetting.COMPACTION_LAG_MAX, Duration.ofMillis(9)));
        assertThat(create(new NewTopic("all", 4, (short) 3).configs(configs))).isEqualTo(Errors.TOPIC_ALREADY_EXISTS);
    }

    @Test
    void defaultsAreThoseThatApply() throws Exception {
        assertThat(create(named("plain"))).isEqualTo(Errors.NONE);
        Config topic = describe(resource("plain"));
        Config broker = describe(new ConfigResource(
                ConfigResource.Type.BROKER,
                admin.describeCluster().controller().get().idString()));

        String threeDays = Long.toString(Duration.ofDays(3).toMillis());
        assertThat(stored("plain")).map(Topic::partitions).hasValue(2);
        assertThat(topic.get("retention.ms"))
                .returns(threeDays, ConfigEntry::value)
                .returns(ConfigSource.STATIC_BROKER_CONFIG, ConfigEntry::source);
        assertThat(topic.get("retention.ms").synonyms())
                .map(synonym -> synonym.name() + "=" + synonym.value())
                .containsExactly("log.retention.ms=" + threeDays);
        assertThat(topic.get("retention.bytes"))
                .returns("-1", ConfigEntry::value)
                .returns(true, ConfigEntry::isDefault);
        assertThat(topic.entries()).noneMatch(entry -> entry.value() == null);
        assertThat(broker.get("log.retention.ms").value()).isEqualTo(threeDays);
        assertThat(broker.get("num.partitions").value()).isEqualTo("2");
        assertThat(broker.get("log.cleanup.policy").value()).isEqualTo("delete");
        assertThat(broker.get("default.replication.factor").value()).isEqualTo("1");
    }

    @ParameterizedTest
    @CsvSource({
        "no.such.setting, 1, INVALID_CONFIG",
        "retention.ms, soon, INVALID_CONFIG",
        "retention.ms, -2, INVALID_CONFIG",
        "cleanup.policy, shred, INVALID_CONFIG",
        "compression.type, zip, INVALID_CONFIG",
        "max.message.bytes, -1, INVALID_CONFIG",
        "segment.bytes, 13, INVALID_CONFIG",
        "message.downconversion.enable, maybe, INVALID_CONFIG"
    })
    void invalidSettingChangesNothing(String name, String value, Errors expected) {
        create(named("kept"));

        assertThat(create(named("refused").configs(Map.of(name, value)))).isEqualTo(expected);
        assertThat(alter("kept", OpType.SET, name, value)).isEqualTo(expected);

        assertThat(stored("refused")).isEmpty();
        assertThat(settings("kept")).isEqualTo(TopicConfig.DEFAULTS);
    }

    @Test
    void shapeOfANewTopicIsChecked() {
        assertThat(create(new NewTopic("shape", 0, (short) 1))).isEqualTo(Errors.INVALID_PARTITIONS);
        assertThat(create(new NewTopic("shape", 11, (short) 1))).isEqualTo(Errors.POLICY_VIOLATION);
        assertThat(create(new NewTopic("shape", 1, (short) 0))).isEqualTo(Errors.INVALID_REPLICATION_FACTOR);
        assertThat(create(new NewTopic("shape", Map.of(1, List.of(1))))).isEqualTo(Errors.INVALID_REPLICA_ASSIGNMENT);
        assertThat(create(named("sha/pe"))).isEqualTo(Errors.INVALID_TOPIC_EXCEPTION);
        assertThat(create(named("shape").configs(Map.of("min.compaction.lag.ms", "2", "max.compaction.lag.ms", "1"))))
                .isEqualTo(Errors.INVALID_CONFIG);

        assertThat(create(new NewTopic("shape", Map.of(0, List.of(1), 1, List.of(1)))))
                .isEqualTo(Errors.NONE);
        assertThat(stored("shape")).map(Topic::partitions).hasValue(2);
    }

    @Test
    void validationChangesNothing() {
        create(named("checked"));
        CreateTopicsOptions dryRun = new CreateTopicsOptions().validateOnly(true);
        AlterConfigOp change = new AlterConfigOp(new ConfigEntry("retention.ms", "5"), OpType.SET);

        assertThat(List.of(
                        admin.createTopics(List.of(named("imagined")), dryRun).all(),
                        admin.createTopics(List.of(named("checked")), dryRun).all(),
                        admin.createTopics(List.of(new NewTopic("imagined", 11, (short) 1)), dryRun)
                                .all(),
                        admin.createPartitions(
                                        Map.of("checked", NewPartitions.increaseTo(3)),
                                        new CreatePartitionsOptions().validateOnly(true))
                                .all(),
                        admin.incrementalAlterConfigs(
                                        Map.of(resource("checked"), List.of(change)),
                                        new AlterConfigsOptions().validateOnly(true))
                                .all()))
                .map(TopicAdministrationTest::outcome)
                .containsExactly(
                        Errors.NONE, Errors.TOPIC_ALREADY_EXISTS, Errors.POLICY_VIOLATION, Errors.NONE, Errors.NONE);

        assertThat(stored("imagined")).isEmpty();
        assertThat(stored("checked")).map(Topic::partitions).hasValue(2);
        assertThat(settings("checked")).isEqualTo(TopicConfig.DEFAULTS);
    }

    @Test
    void addedPartitionsKeepTheSettings() {
        create(named("growing").configs(Map.of("cleanup.policy", "compact")));

        assertThat(List.of(3, 3, 2))
                .map(count -> outcome(admin.createPartitions(Map.of("growing", NewPartitions.increaseTo(count)))
                        .all()))
                .containsExactly(Errors.NONE, Errors.INVALID_PARTITIONS, Errors.INVALID_PARTITIONS);

        assertThat(stored("growing")).map(Topic::partitions).hasValue(3);
        assertThat(settings("growing").cleanupPolicy()).isEqualTo(CleanupPolicy.COMPACT);
    }

    @Test
    void incrementalChangesAndResetsSurviveARestart() throws Exception {
        create(named("edited").configs(Map.of("retention.ms", "5000", "segment.ms", "1", "flush.ms", "2")));

        assertThat(alter("edited", OpType.APPEND, "cleanup.policy", "compact")).isEqualTo(Errors.NONE);
        assertThat(settings("edited").cleanupPolicy()).isEqualTo(CleanupPolicy.COMPACT_DELETE);
        assertThat(alter("edited", OpType.SUBTRACT, "cleanup.policy", "delete")).isEqualTo(Errors.NONE);
        assertThat(alter("edited", OpType.DELETE, "retention.ms", null)).isEqualTo(Errors.NONE);
        assertThat(alter("edited", OpType.DELETE, "segment.ms", null)).isEqualTo(Errors.NONE);
        assertThat(alter("edited", OpType.APPEND, "flush.ms", "1")).isEqualTo(Errors.INVALID_CONFIG);
        assertThat(alter("missing", OpType.SET, "flush.ms", "1")).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        kafka.restart();

        assertThat(TopicConfigs.ownValues(settings("edited")))
                .isEqualTo(Map.of("cleanup.policy", "compact", "flush.ms", "2"));
    }

    @Test
    void alterConfigsReplacesOnlyKafkaSettings() {
        TopicConfig ofMq = TopicConfig.DEFAULTS.with(TopicSetting.KEEP_UNSETTLED, true);
        kafka.broker().topics().create("replaced", 1, ofMq).join();
        alter("replaced", OpType.SET, "retention.ms", "5000");
        alter("replaced", OpType.SET, "retention.bytes", "5000");
        alter("replaced", OpType.SET, "segment.ms", "1");
        var resource = new AlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(ConfigResource.Type.TOPIC.id())
                .setResourceName("replaced");
        resource.configs()
                .add(new AlterConfigsRequestData.AlterableConfig()
                        .setName("retention.bytes")
                        .setValue("0"));
        AlterConfigsRequestData request = new AlterConfigsRequestData();
        request.resources().add(resource);

        AlterConfigsResponseData response = kafka.connect().call(request, 0);

        assertThat(response.responses().get(0).errorCode()).isZero();
        assertThat(settings("replaced")).isEqualTo(ofMq.with(TopicSetting.RETENTION_BYTES, 1L));
    }

    @Test
    void topicsAreDeletedByNameOrId() {
        create(named("by-name"));
        create(named("by-id"));
        TopicCollection id = TopicCollection.ofTopicIds(
                List.<Uuid>of(TopicIds.of(stored("by-id").orElseThrow())));

        assertThat(outcome(admin.deleteTopics(List.of("by-name")).all())).isEqualTo(Errors.NONE);
        assertThat(outcome(admin.deleteTopics(id).all())).isEqualTo(Errors.NONE);

        assertThat(outcome(admin.deleteTopics(List.of("by-name")).all())).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(outcome(admin.deleteTopics(id).all())).isEqualTo(Errors.UNKNOWN_TOPIC_ID);
    }

    @Test
    void oldestVersionsAreServedAndARepeatedTopicIsRefused() {
        CreateTopicsRequestData creation = new CreateTopicsRequestData();
        for (String name : List.of("old", "twice", "twice")) {
            creation.topics()
                    .mustAdd(new CreatableTopic()
                            .setName(name)
                            .setNumPartitions(1)
                            .setReplicationFactor((short) 1));
        }
        DescribeConfigsRequestData description = new DescribeConfigsRequestData()
                .setResources(List.of(new DescribeConfigsResource()
                        .setResourceType(ConfigResource.Type.TOPIC.id())
                        .setResourceName("old")
                        .setConfigurationKeys(List.of("cleanup.policy"))));

        CreateTopicsResponseData created = kafka.connect().call(creation, 2);
        DescribeConfigsResponseData described = kafka.connect().call(description, 1);
        DeleteTopicsResponseData deleted =
                kafka.connect().call(new DeleteTopicsRequestData().setTopicNames(List.of("old", "twice")), 1);

        assertThat(created.topics())
                .map(topic -> Errors.forCode(topic.errorCode()))
                .containsExactly(Errors.NONE, Errors.INVALID_REQUEST);
        assertThat(described.results().get(0).configs())
                .map(config -> config.value())
                .containsExactly("delete");
        assertThat(deleted.responses())
                .map(topic -> Errors.forCode(topic.errorCode()))
                .containsExactly(Errors.NONE, Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void logDirectoryListsThePartitionsWithTheirSizes() throws Exception {
        create(new NewTopic("sized", 2, (short) 1));
        Record record = new Record(Optional.empty(), ByteBuffer.allocate(100), List.of());
        kafka.broker()
                .publisher()
                .publish(new PublishRequest("sized", OptionalInt.of(1), record, false, Optional.empty()))
                .join();
        int broker = admin.describeCluster().controller().get().id();

        Map<String, LogDirDescription> directories =
                admin.describeLogDirs(List.of(broker)).allDescriptions().get().get(broker);

        Map<TopicPartition, ReplicaInfo> replicas = directories
                .get(kafka.broker().status().dataDirectory().toString())
                .replicaInfos();
        assertThat(replicas.get(new TopicPartition("sized", 1)).size())
                .isGreaterThan(replicas.get(new TopicPartition("sized", 0)).size() + 100);
    }

    @Test
    void aclsAndBrokerSettingsAreRefused() {
        AlterConfigOp change = new AlterConfigOp(new ConfigEntry("log.retention.ms", "5"), OpType.SET);
        ConfigResource brokers = new ConfigResource(ConfigResource.Type.BROKER, "");

        assertThat(outcome(admin.describeAcls(AclBindingFilter.ANY).values())).isEqualTo(Errors.SECURITY_DISABLED);
        assertThat(outcome(admin.incrementalAlterConfigs(Map.of(brokers, List.of(change)))
                        .all()))
                .isEqualTo(Errors.INVALID_REQUEST);
    }

    @Test
    void userSeesAndChangesOnlyWhatTheRulesAllow() throws Exception {
        create(named("theirs"));
        var access = kafka.sessions().ofProbe().access();
        access.createUser("ann", Optional.of("a long password"), Set.of()).join();
        access.addRule(true, Subject.user("ann"), Permission.of(List.of("create"), "topic:ann.*"))
                .join();
        Admin ann = kafka.admin(
                "security.protocol=SASL_PLAINTEXT",
                "sasl.mechanism=PLAIN",
                "sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username=\"ann\" password=\"a long password\";");

        assertThat(outcome(ann.createTopics(List.of(named("ann.orders"))).all()))
                .isEqualTo(Errors.NONE);

        assertThat(ann.listTopics().names().get()).containsExactly("ann.orders");
        assertThat(List.<KafkaFuture<?>>of(
                        ann.createTopics(List.of(named("theirs")), new CreateTopicsOptions().validateOnly(true))
                                .all(),
                        ann.describeTopics(List.of("theirs")).allTopicNames(),
                        ann.describeTopics(List.of("absent")).allTopicNames(),
                        ann.describeConfigs(List.of(resource("theirs"))).all(),
                        ann.createPartitions(Map.of("ann.orders", NewPartitions.increaseTo(1)))
                                .all(),
                        ann.deleteTopics(List.of("ann.orders")).all()))
                .map(TopicAdministrationTest::outcome)
                .containsOnly(Errors.TOPIC_AUTHORIZATION_FAILED);
        assertThat(kafka.audited())
                .map(Object::toString)
                .anyMatch(event -> event.contains("ann.orders") && event.contains("create"));

        access.addRule(true, Subject.user("ann"), Permission.of(List.of("consume"), "topic:theirs*"))
                .join();
        assertThat(outcome(ann.createTopics(List.of(named("theirs"))).all())).isEqualTo(Errors.TOPIC_ALREADY_EXISTS);
        assertThat(outcome(ann.createTopics(List.of(named("theirs-too"))).all()))
                .isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
    }
}
