package io.mq.kafka.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.LogRecorder;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import io.mq.kafka.TestKafka;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The topic settings that MirrorMaker can bring from a Kafka cluster. */
class MirroredSettingsTest {

    private static final String BYTES_MAX = "max.message.bytes";

    @RegisterExtension
    static final TestKafka kafka = TestKafka.with();

    private final Admin admin = kafka.admin();
    private final LogRecorder log = LogRecorder.ofWarnings();

    @AfterEach
    void stopRecording() {
        log.close();
    }

    private void create(String topic, Map<String, String> settings) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(settings)))
                .all()
                .get();
    }

    private void alter(String topic, OpType type, String name, String value) throws Exception {
        AlterConfigOp change = new AlterConfigOp(new ConfigEntry(name, value), type);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), List.of(change)))
                .all()
                .get();
    }

    private Map<String, String> ownSettings(String topic) throws Exception {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        var described = admin.describeConfigs(List.of(resource), new DescribeConfigsOptions().includeSynonyms(true));
        return described.all().get().get(resource).entries().stream()
                .filter(entry -> entry.source() == ConfigSource.DYNAMIC_TOPIC_CONFIG)
                .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value));
    }

    private static TopicConfig stored(String topic) {
        return kafka.broker().topics().find(topic).orElseThrow().config();
    }

    private List<String> warningsAbout(String topic) {
        return log.texts().stream()
                .filter(text -> text.contains("'" + topic + "'"))
                .toList();
    }

    @Test
    void formerAndExtremeSettingsAreDescribedAsGiven() throws Exception {
        String longest = Long.toString(Long.MAX_VALUE);
        Map<String, String> settings = Map.ofEntries(
                Map.entry("message.format.version", "2.8-IV1"),
                Map.entry("message.downconversion.enable", "false"),
                Map.entry("message.timestamp.difference.max.ms", longest),
                Map.entry("segment.bytes", "14"),
                Map.entry("segment.index.bytes", "0"),
                Map.entry("segment.ms", "1"),
                Map.entry("flush.messages", "0"),
                Map.entry("remote.storage.enable", "true"),
                Map.entry("local.retention.ms", "1000"),
                Map.entry("delete.retention.ms", longest),
                Map.entry("min.compaction.lag.ms", longest),
                Map.entry("max.compaction.lag.ms", longest),
                Map.entry(BYTES_MAX, Integer.toString(Integer.MAX_VALUE)));

        create("former", settings);

        assertThat(ownSettings("former")).isEqualTo(settings);
        assertThat(warningsAbout("former")).hasSize(2).anyMatch(text -> text.contains("remote.storage.enable"));
    }

    @Test
    void everyDefaultOfKafkaCanBeSetAtOnce() throws Exception {
        Map<String, String> defaults = ConfigDefinitions.CURRENT_NAMES.stream()
                .map(ConfigDefinitions::of)
                .collect(Collectors.toMap(
                        key -> key.name, key -> ConfigDef.convertToString(key.defaultValue, key.type)));

        create("defaults", defaults);

        defaults.values().removeIf(String::isEmpty);
        assertThat(ownSettings("defaults")).isEqualTo(defaults);
    }

    @Test
    void sizeLimitAboveTheNodesWarnsOncePerChange() throws Exception {
        Map<String, String> settings = Map.of(BYTES_MAX, "10485760", "cleanup.policy", "compact");

        create("ten", settings);
        alter("ten", OpType.SET, BYTES_MAX, "10485760");

        assertThat(ownSettings("ten")).isEqualTo(settings);
        assertThat(stored("ten").isCompacted()).isTrue();
        assertThat(warningsAbout("ten")).singleElement().asString().contains("10485760", "mq.limits.message-bytes-max");
    }

    @Test
    void sizeLimitCrossesTheNodesInBothDirections() throws Exception {
        create("crossing", Map.of(BYTES_MAX, "0"));

        alter("crossing", OpType.SET, BYTES_MAX, "10485760");
        assertThat(ownSettings("crossing")).isEqualTo(Map.of(BYTES_MAX, "10485760"));
        assertThat(stored("crossing").messageBytesMax()).isEmpty();
        assertThat(warningsAbout("crossing")).hasSize(1);

        alter("crossing", OpType.SET, BYTES_MAX, "1000");
        assertThat(stored("crossing")).isEqualTo(TopicConfig.DEFAULTS.with(TopicSetting.MESSAGE_BYTES_MAX, 1000));

        alter("crossing", OpType.SET, BYTES_MAX, "10485760");
        alter("crossing", OpType.DELETE, BYTES_MAX, null);
        assertThat(stored("crossing")).isEqualTo(TopicConfig.DEFAULTS);
    }

    @ParameterizedTest
    @CsvSource({"empty, '', -1", "a.dlq, compact, -1", "b.dlq, 'compact,delete,compact', 5"})
    void unavailablePolicyKeepsEveryRecordThatKafkaWould(String topic, String policy, String retention)
            throws Exception {
        create(topic, Map.of("cleanup.policy", policy, "retention.ms", "5", "retention.bytes", "5"));

        assertThat(ownSettings(topic))
                .isEqualTo(Map.of("cleanup.policy", "delete", "retention.ms", retention, "retention.bytes", retention));
        assertThat(warningsAbout(topic)).singleElement().asString().contains("cleanup.policy");
    }

    @ParameterizedTest
    @ValueSource(strings = {"confluent.value.schema.validation", "redpanda.remote.write", "write.caching"})
    void vendorsSettingIsKeptWithAWarning(String name) throws Exception {
        Map<String, String> settings = Map.of(name, "true", "cleanup.policy", "compact");
        String topic = "with-" + name;

        create(topic, settings);
        alter(topic, OpType.SET, name, "true");

        assertThat(ownSettings(topic)).isEqualTo(settings);
        assertThat(warningsAbout(topic)).singleElement().asString().contains("no effect: " + name);

        alter(topic, OpType.DELETE, name, null);

        assertThat(ownSettings(topic)).containsOnlyKeys("cleanup.policy");
    }

    @Test
    void refusedCreationIsLogged() {
        assertThatThrownBy(() -> create("mistyped", Map.of("retention.millis", "1")))
                .hasCauseInstanceOf(InvalidConfigurationException.class);

        assertThat(warningsAbout("mistyped")).singleElement().asString().contains("retention.millis");
    }
}
